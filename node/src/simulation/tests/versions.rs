//! An older version of a program erases no field that a later one has stored.

use serde::de::DeserializeOwned;

use super::*;

#[derive(Default, Serialize, Deserialize)]
struct Old {
    visits: u64,
}

#[derive(Default, Serialize, Deserialize)]
struct New {
    visits: u64,
    #[serde(default)]
    voucher: u64,
}

/// Rewrites the row with the first key as an `R`, under the second key.
#[derive(Serialize, Deserialize)]
struct Rewrite<R, const VERSION: u32>(u8, u8, #[serde(skip)] std::marker::PhantomData<R>);

impl<R, const VERSION: u32> Command for Rewrite<R, VERSION>
where
    R: Default + Serialize + DeserializeOwned + Send + 'static,
{
    type Reply = ();
    const VERSION: u32 = VERSION;

    fn apply(self, state: &mut State<'_>) -> Result<(), String> {
        let table = Table::<u8, R>::new("rows");
        let row = table.get(state, &self.0).unwrap_or_default();
        if self.0 != self.1 {
            table.delete(state, &self.0);
        }
        table.put(state, &self.1, &row);
        Ok(())
    }

    fn name() -> &'static str {
        "Rewrite"
    }
}

fn any<R, const VERSION: u32>(rng: &mut Rng) -> Rewrite<R, VERSION> {
    Rewrite(rng.below(2), rng.below(2), std::marker::PhantomData)
}

#[test]
fn a_version_that_is_rolled_back_changes_only_rows_that_it_knows_whole() {
    let versions = [
        Program::of::<Rewrite<New, 1>>(),
        Program::of::<Rewrite<Old, 0>>(),
        Program::of::<Rewrite<Old, 2>>(),
    ];
    let mut cluster = Cluster::new(&versions, Demands { may_panic: true, rules: &[] }, 0);
    let rewrite = |from: u8, to: u8| {
        let json = format!("[{from},{to}]");
        Request::Write(Call { idempotency_key: Some(json.clone()), json, ..Call::default() })
    };
    cluster.create(&[0], Start::New);
    cluster.ask(0, rewrite(0, 1)).unwrap();
    // A backup knows which version has written it.
    cluster.back_up(0);
    cluster.machines.iter_mut().for_each(|it| it.version = 1);
    cluster.restore(0);
    for (from, to) in [(1, 1), (1, 2), (2, 1)] {
        assert!(matches!(cluster.ask(0, rewrite(from, to)), Err(Error::Unavailable(_))));
    }
    for (from, to) in [(2, 2), (2, 3)] {
        cluster.ask(0, rewrite(from, to)).unwrap();
    }
    THREE.into_iter().for_each(|machine| cluster.install(machine, 2));
    cluster.ask(0, rewrite(1, 1)).unwrap();
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_new_field_of_a_row_is_a_finding_unless_the_version_is_raised() {
    Test::new(any::<New, 1>).upgraded_from(any::<Old, 0>).run(0..10);
    let finding = Test::new(any::<New, 0>).upgraded_from(any::<Old, 0>).check(0..20);
    assert_eq!(finding.unwrap_err().kind, FindingKind::ErasedField);
}
