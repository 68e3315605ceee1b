//! Does the jobs of the page's editor in a web worker: see `web/editor/src/worker.js`.
//!
//! This is a program of its own, so that the page need not load it before the editor is used.

#![cfg(target_arch = "wasm32")]

use raft_checker::driver::javascript::{Engine, LIMITS, Limits};
use raft_checker::driver::stages::do_job;
use wasm_bindgen::prelude::*;

#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

#[wasm_bindgen]
extern "C" {
    /// What the worker does for a job.
    pub type Host;
    #[wasm_bindgen(method, catch, js_name = startEngine)]
    fn start_engine(this: &Host) -> Result<QuickJs, JsValue>;
    #[wasm_bindgen(method)]
    fn answer(this: &Host, json: &str);

    type QuickJs;
    /// Both lines are UTF-8. Strings would be decoded and encoded again on their way.
    #[wasm_bindgen(method, catch)]
    fn ask(this: &QuickJs, line: &[u8]) -> Result<Vec<u8>, JsValue>;

    #[wasm_bindgen(js_name = String)]
    fn text_of(value: &JsValue) -> String;
}

impl Engine for QuickJs {
    fn call(&mut self, line: &str) -> Result<String, String> {
        let answer = self.ask(line.as_bytes()).map_err(|error| text_of(&error))?;
        Ok(String::from_utf8(answer)
            .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into()))
    }
}

/// The JavaScript that each engine has evaluated.
#[wasm_bindgen]
pub fn runtime() -> String {
    raft_checker::driver::javascript::runtime()
}

/// The limits of each engine, as JSON.
#[wasm_bindgen]
pub fn limits() -> String {
    let Limits { fuel, refill, heap_bytes } = LIMITS;
    format!(r#"{{"fuel":{fuel},"refill":{refill},"heapBytes":{heap_bytes}}}"#)
}

/// Does a job, and gives each answer to the host. Both are JSON.
#[wasm_bindgen]
pub fn work(job: &str, host: &Host) {
    let start = || match host.start_engine() {
        Ok(engine) => Ok(Box::new(engine) as Box<dyn Engine>),
        Err(error) => Err(text_of(&error)),
    };
    do_job(job, &start, &mut |answer| host.answer(&answer.to_json()));
}
