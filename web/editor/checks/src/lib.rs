//! Does the jobs of the page's editor in a web worker: see `web/editor/src/worker.js`.
//!
//! This is a program of its own, so that the page need not load it before the editor is used.

#![cfg(target_arch = "wasm32")]

use raft_sim::internal::stages::{Engine, LIMITS, do_job, runtime};
use wasm_bindgen::prelude::*;

#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

#[wasm_bindgen]
extern "C" {
    /// What the worker does for a job.
    pub type Host;
    #[wasm_bindgen(method, catch, js_name = startEngine)]
    fn start_engine(
        this: &Host,
        runtime: &str,
        fuel: u32,
        refill: u32,
        heap_bytes: usize,
    ) -> Result<QuickJs, JsValue>;
    #[wasm_bindgen(method)]
    fn answer(this: &Host, json: &str);

    type QuickJs;
    #[wasm_bindgen(method, catch)]
    fn ask(this: &QuickJs, line: &str) -> Result<String, JsValue>;

    #[wasm_bindgen(js_name = String)]
    fn text_of(value: &JsValue) -> String;
}

impl Engine for QuickJs {
    fn call(&mut self, line: &str) -> Result<String, String> {
        self.ask(line).map_err(|error| text_of(&error))
    }
}

/// Does a job, and gives each answer to the host. Both are JSON.
#[wasm_bindgen]
pub fn work(job: &str, host: &Host) {
    let runtime = runtime();
    let start = || match host.start_engine(&runtime, LIMITS.fuel, LIMITS.refill, LIMITS.heap_bytes)
    {
        Ok(engine) => Ok(Box::new(engine) as Box<dyn Engine>),
        Err(error) => Err(text_of(&error)),
    };
    do_job(job, &start, &mut |answer| host.answer(&answer.to_json()));
}
