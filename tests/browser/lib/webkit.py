"""WebKitGTK for the tests: a window with tabs that takes the commands of `webdriver.mjs`.

A browser that WebKitWebDriver drives keeps no data, and loses a page that is busy for some seconds. This
one keeps its data in the folder that the first argument names. Commands come over file descriptor 3.
"""

import json
import socket
import sys
import threading

import gi

gi.require_version("Gtk", "3.0")
gi.require_version("WebKit2", "4.1")
from gi.repository import GLib, Gtk, WebKit2  # noqa: E402

profile = sys.argv[1]
data = WebKit2.WebsiteDataManager(base_data_directory=profile, base_cache_directory=profile)
context = WebKit2.WebContext(website_data_manager=data)
settings = WebKit2.Settings(
    enable_write_console_messages_to_stdout=True,
    # Xvfb has no GPU. With an emulated one, the page's process can crash in Mesa or in Skia.
    hardware_acceleration_policy=WebKit2.HardwareAccelerationPolicy.NEVER,
    enable_2d_canvas_acceleration=False,
)
tabs = Gtk.Notebook()
channel = socket.socket(fileno=3)


def new_window(answer, type):
    view = WebKit2.WebView(web_context=context, settings=settings)
    view.show()
    answer({"handle": tabs.append_page(view), "type": type})


def switch_to_window(answer, handle):
    tabs.set_current_page(handle)
    answer()


def navigate(answer, url):
    when_loaded(answer)
    shown().load_uri(url)


def refresh(answer):
    when_loaded(answer)
    shown().reload()


def execute_async_script(answer, script, args):
    call = f"(function () {{ {script} }}).apply(null, [...{json.dumps(args)}, done])"
    body = f"return JSON.stringify(await new Promise((done) => {call}))"

    def done(view, result):
        try:
            value = view.call_async_javascript_function_finish(result)
            answer({"value": json.loads(value.to_string())})
        except GLib.Error as error:
            answer(error={"message": error.message})

    shown().call_async_javascript_function(body, -1, None, None, None, None, done)


def shown():
    return tabs.get_nth_page(tabs.get_current_page())


def when_loaded(answer):
    def changed(view, event):
        if event == WebKit2.LoadEvent.FINISHED:
            view.disconnect(handler)
            answer()

    handler = shown().connect("load-changed", changed)


COMMANDS = {
    "WebDriver:NewWindow": new_window,
    "WebDriver:SwitchToWindow": switch_to_window,
    "WebDriver:Navigate": navigate,
    "WebDriver:Refresh": refresh,
    "WebDriver:ExecuteAsyncScript": execute_async_script,
}


def send(message):
    text = json.dumps(message).encode()
    channel.sendall(b"%d:%s" % (len(text), text))


def handle(message):
    _, number, command, parameters = message

    def answer(result=None, error=None):
        send([1, number, error, result])

    COMMANDS[command](answer, **parameters)


def listen():
    messages = channel.makefile("rb")
    while True:
        length = b""
        while (byte := messages.read(1)) not in (b":", b""):
            length += byte
        if not byte:
            break
        GLib.idle_add(handle, json.loads(messages.read(int(length))))
    # The tests are gone.
    GLib.idle_add(Gtk.main_quit)


window = Gtk.Window(default_width=1280, default_height=800)
window.add(tabs)
window.show_all()
threading.Thread(target=listen, daemon=True).start()
send({})
Gtk.main()
