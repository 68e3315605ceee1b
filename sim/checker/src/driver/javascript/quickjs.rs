//! The engine of the terminal. `web/editor/src/engine.js` does the same in the page.

use std::cell::Cell;
use std::rc::Rc;

use rquickjs::context::intrinsic::{Eval, Json, MapSet, Promise, Proxy, RegExp, TypedArrays};
use rquickjs::{Context, Ctx, Function, Null, Persistent, Runtime};

use super::{Engine, LIMITS, runtime};

/// Without `Date`, whose clock would make runs differ.
type Intrinsics = (Eval, RegExp, Json, Proxy, MapSet, TypedArrays, Promise);

/// Half of what the main thread has on Windows.
const STACK_BYTES: usize = 512 << 10;

/// QuickJS, compiled into this program.
pub struct QuickJs {
    // The function must be dropped before its context.
    answer: Persistent<Function<'static>>,
    context: Context,
    fuel: Rc<Cell<u32>>,
}

impl QuickJs {
    /// Starts an engine with the runtime in it.
    ///
    /// # Errors
    /// There is no memory for it.
    pub fn start() -> Result<Box<dyn Engine>, String> {
        let fuel = Rc::new(Cell::new(LIMITS.fuel));
        let left = fuel.clone();
        let start = || {
            let engine = Runtime::new()?;
            engine.set_memory_limit(LIMITS.heap_bytes);
            engine.set_max_stack_size(STACK_BYTES);
            engine.set_interrupt_handler(Some(Box::new(move || {
                left.replace(left.get().saturating_sub(1)) == 0
            })));
            let context = Context::custom::<Intrinsics>(&engine)?;
            let evaluate = |ctx: Ctx<'_>| {
                ctx.eval(runtime()).map(|answer: Function<'_>| Persistent::save(&ctx, answer))
            };
            Ok::<_, rquickjs::Error>(Self { answer: context.with(evaluate)?, context, fuel })
        };
        Ok(Box::new(start().map_err(|error| error.to_string())?))
    }
}

impl Engine for QuickJs {
    fn call(&mut self, line: &str) -> Result<String, String> {
        self.fuel.set(LIMITS.fuel.min(self.fuel.get() + LIMITS.refill));
        let answered = self.context.with(|ctx| {
            let answer = self.answer.clone().restore(&ctx).and_then(|it| it.call((line,)));
            answer.map_err(|_| Persistent::save(&ctx, ctx.catch()))
        });
        answered.or_else(|thrown| {
            self.fuel.set(LIMITS.fuel);
            self.context.runtime().set_memory_limit(2 * LIMITS.heap_bytes);
            let explain = |ctx: Ctx<'_>| {
                self.answer.clone().restore(&ctx)?.call((Null, thrown.restore(&ctx)?))
            };
            self.context.with(explain).map_err(|error| error.to_string())
        })
    }
}
