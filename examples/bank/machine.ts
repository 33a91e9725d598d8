/** The balances of a bank. A command is a deposit, and its response the balance after it. */
import { Schema } from "effect";

const Deposit = Schema.Struct({
  account: Schema.String.check(Schema.isPattern(/^[a-z]\w*$/)),
  cents: Schema.Int.check(Schema.isGreaterThan(0)),
});

type Balances = readonly { readonly account: string; readonly cents: number }[];

export const machine = {
  command: Schema.toStandardSchemaV1(Deposit),
  initial: [] as Balances,
  isImmutable: true,
  apply(balances: Balances, { account, cents }: typeof Deposit.Type) {
    const before = balances.find((it) => it.account === account)?.cents ?? 0;
    const others = balances.filter((it) => it.account !== account);
    return { state: [...others, { account, cents: before + cents }], response: before + cents };
  },
};
