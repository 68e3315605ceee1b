//! A replicated bank: `bank --data DIR --new` once, and then `bank --data DIR [--join ADDRESS]`.

use raft_node::{Command, Node, Options, Result, State, Table};

const BALANCES: Table<u32, u64> = Table::new("balances");

#[derive(serde::Serialize, serde::Deserialize)]
struct Pay {
    from: u32,
    to: u32,
    sum: u64,
}

fn balance(state: &State<'_>, account: u32) -> u64 {
    BALANCES.get(state, &account).unwrap_or(100)
}

impl Command for Pay {
    type Reply = u64;

    // An error undoes the command's writes.
    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        let left = balance(state, self.from).checked_sub(self.sum).ok_or("too little")?;
        BALANCES.put(state, &self.from, &left);
        BALANCES.put(state, &self.to, &(balance(state, self.to) + self.sum));
        Ok(left)
    }
}

#[tokio::main]
async fn main() -> Result<()> {
    let node = Node::<Pay>::start(Options::from_args()?).await?;
    println!("{:?}", node.write(Pay { from: 1, to: 2, sum: 5 }).await); // once, at any member
    println!("{:?}", node.read(|state| balance(state, 2)).await); // linearizable
    node.serve().await
}

#[test]
fn money_is_never_lost() {
    raft_node::Test::new(|rng| Pay { from: rng.below(3), to: rng.below(3), sum: 40 })
        .always("300 in all", |state| (0..3).map(|it| balance(state, it)).sum::<u64>() == 300)
        .run(0..50);
}
