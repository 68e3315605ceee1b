// Package engine_util reads and writes the two databases of a store.
package engine_util

import (
	"encoding/json"

	"github.com/Connor1996/badger"
)

const CfDefault = "default"

type Engines struct{ Kv, Raft *badger.DB }

func CreateDB() *badger.DB {
	opts := badger.DefaultOptions
	db, _ := badger.Open(opts)
	return db
}

func KeyWithCF(cf string, key []byte) []byte { return append([]byte(cf+"_"), key...) }

func GetCF(db *badger.DB, cf string, key []byte) ([]byte, error) {
	return GetCFFromTxn(db.NewTransaction(), cf, key)
}

func GetCFFromTxn(txn *badger.Txn, cf string, key []byte) ([]byte, error) {
	return txn.Get(KeyWithCF(cf, key))
}

func GetMeta(db *badger.DB, key []byte, state any) error {
	value, err := db.NewTransaction().Get(key)
	if err != nil {
		return err
	}
	return json.Unmarshal(value, state)
}

type WriteBatch struct{ entries []*badger.Entry }

func (wb *WriteBatch) SetCF(cf string, key, value []byte) {
	wb.entries = append(wb.entries, &badger.Entry{Key: KeyWithCF(cf, key), Value: value})
}

func (wb *WriteBatch) SetMeta(key []byte, state any) {
	value, _ := json.Marshal(state)
	wb.entries = append(wb.entries, &badger.Entry{Key: key, Value: value})
}

func (wb *WriteBatch) DeleteCF(cf string, key []byte) { wb.DeleteMeta(KeyWithCF(cf, key)) }

func (wb *WriteBatch) DeleteMeta(key []byte) {
	wb.entries = append(wb.entries, &badger.Entry{Key: key})
}

func (wb *WriteBatch) WriteToDB(db *badger.DB) { db.Write(wb.entries) }

func (wb *WriteBatch) Reset() { wb.entries = wb.entries[:0] }
