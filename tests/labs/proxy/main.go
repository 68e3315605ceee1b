// This program is a module proxy and a checksum database on loopback, for the tests of
// `raft-sim get-go`. Its only module is the toolchain in the folder that its first argument names.
// Its third argument is the release as which it serves that toolchain.
//
// It writes the module's go.sum to the file that its second argument names. It prints its address
// and its value of GOSUMDB, and then each request. It ends with its input.
//
//	GOPROXY ends in   the archive
//	/whole            arrives
//	/cut              ends in the middle
//	/stalls           stops in the middle, and the program prints "stalled"
//	/altered          has a file that the database does not know
package main

import (
	"archive/zip"
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"runtime"
	"sort"
	"strings"
)

const (
	module   = "golang.org/toolchain"
	goMod    = "module " + module + "\n"
	database = "sums.test"
)

var encode = base64.StdEncoding.EncodeToString

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// readToolchain returns the files of a toolchain as the module of a release has them.
func readToolchain(root fs.FS, release string) (version string, files map[string][]byte) {
	version = fmt.Sprintf("v0.0.1-%s.%s-%s", release, runtime.GOOS, runtime.GOARCH)
	files = map[string][]byte{}
	must(0, fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !strings.Contains(file, "testdata/") && !strings.HasSuffix(file, "_test.go") {
			name := strings.Replace(file, "/go.mod", "/_go.mod", 1)
			files[module+"@"+version+"/"+name], err = fs.ReadFile(root, file)
		}
		return err
	}))
	return version, files
}

func archive(files map[string][]byte) []byte {
	var buffer bytes.Buffer
	writer := zip.NewWriter(&buffer)
	for name, content := range files {
		must(must(writer.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})).Write(content))
	}
	must(0, writer.Close())
	return buffer.Bytes()
}

// checksum is the "h1:" of go.sum.
func checksum(files map[string][]byte) string {
	var names []string
	for name := range files {
		names = append(names, name)
	}
	sort.Strings(names)
	all := sha256.New()
	for _, name := range names {
		fmt.Fprintf(all, "%x  %s\n", sha256.Sum256(files[name]), name)
	}
	return "h1:" + encode(all.Sum(nil))
}

// serveDatabase serves a signed tree with one record, and returns the key that verifies it.
func serveDatabase(record string) (key string) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public := append([]byte{1}, private.Public().(ed25519.PublicKey)...)
	id := sha256.Sum256(append([]byte(database+"\n"), public...))
	leaf := sha256.Sum256([]byte("\x00" + record))
	tree := fmt.Sprintf("go.sum database tree\n1\n%s\n", encode(leaf[:]))
	signature := encode(append(id[:4:4], ed25519.Sign(private, []byte(tree))...))
	http.HandleFunc("/sums/lookup/", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "0\n%s\n%s\n— %s %s\n", record, tree, database, signature)
	})
	http.HandleFunc("/sums/tile/", func(w http.ResponseWriter, _ *http.Request) { w.Write(leaf[:]) })
	return fmt.Sprintf("%s+%x+%s", database, id[:4], encode(public))
}

func serveModule(version string, files map[string][]byte) {
	http.HandleFunc("/{mode}/"+module+"/@v/{file}", func(w http.ResponseWriter, r *http.Request) {
		switch mode := r.PathValue("mode"); {
		case !strings.HasPrefix(r.PathValue("file"), version):
			http.NotFound(w, r)
		case path.Ext(r.URL.Path) == ".info":
			fmt.Fprintf(w, `{"Version":%q}`, version)
		case path.Ext(r.URL.Path) == ".mod":
			io.WriteString(w, goMod)
		case mode == "whole":
			w.Write(archive(files))
		case mode == "altered":
			w.Write(archive(map[string][]byte{module + "@" + version + "/VERSION": []byte("other")}))
		default:
			whole := archive(files)
			w.Header().Set("Content-Length", fmt.Sprint(len(whole)))
			w.Write(whole[:len(whole)/2])
			w.(http.Flusher).Flush()
			if mode == "stalls" {
				fmt.Println("stalled")
				<-r.Context().Done()
			}
		}
	})
}

func main() {
	version, files := readToolchain(os.DirFS(os.Args[1]), os.Args[3])
	serveModule(version, files)
	sums := fmt.Sprintf("%[1]s %[2]s %[3]s\n%[1]s %[2]s/go.mod %[4]s\n",
		module, version, checksum(files), checksum(map[string][]byte{"go.mod": []byte(goMod)}))
	must(0, os.WriteFile(os.Args[2], []byte(sums), 0o644))
	key := serveDatabase(sums)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Println(r.URL.Path)
		http.DefaultServeMux.ServeHTTP(w, r)
	}))
	fmt.Printf("%s\n%s %[1]s/sums\n", server.URL, key)
	io.Copy(io.Discard, os.Stdin)
}
