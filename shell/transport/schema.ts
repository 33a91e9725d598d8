/**
 * The wire schemas of handshakes, reports and snapshot transfers. The kernel's messages are not
 * described here: the kernel checks them itself, by `validateMessage`.
 */
import * as Schema from "effect/Schema";
import type { InstallSnapshotRequest } from "../../kernel/index.ts";
import { isNote } from "../../state-machine/seals/notes.ts";
import { parseAddress } from "./options.ts";

const Name = Schema.String.check(Schema.isMinLength(1));
const Count = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }));

/**
 * What a connection is for: snapshots and requests have their own, so that no message waits behind
 * them.
 */
export const PurposeSchema = Schema.Literals(["messages", "snapshots", "requests"]);
export type Purpose = typeof PurposeSchema.Type;

const Address = Schema.String.check(
  Schema.makeFilter((text) => parseAddress(text) !== null, { expected: "host:port" }),
);

const Short = Name.check(Schema.isMaxLength(64));
const Runs = Schema.Array(Schema.Struct({ run: Short, found: Count })).check(
  Schema.isMaxLength(64),
);
const Data = Schema.Struct({
  directory: Short,
  run: Short,
  found: Count,
  writes: Count,
  earlier: Schema.optionalKey(Runs),
  takesLaterIds: Schema.optionalKey(Schema.Boolean),
  readsReferences: Schema.optionalKey(Schema.Boolean),
});

const credentials = {
  data: Schema.optionalKey(Data),
  identity: Schema.optionalKey(
    Schema.Struct({
      cluster: Schema.optionalKey(
        Schema.Struct({
          id: Short,
          incarnations: Schema.Record(Name, Short),
          isLogged: Schema.Boolean,
          replaced: Schema.optionalKey(Schema.Record(Name, Short)),
        }),
      ),
      addresses: Schema.optionalKey(
        Schema.Array(Schema.Struct({ id: Name, address: Name, index: Count })),
      ),
      backup: Schema.optionalKey(Short),
      promised: Schema.optionalKey(Short),
      founding: Schema.optionalKey(Schema.String.check(Schema.isMaxLength(64))),
      receiver: Schema.optionalKey(Name),
      isSuccessor: Schema.optionalKey(Schema.Boolean),
      isNewVoter: Schema.optionalKey(Schema.Boolean),
      awaitsId: Schema.optionalKey(Schema.Boolean),
      isPartial: Schema.optionalKey(Schema.Boolean),
      seen: Schema.optionalKey(Data),
      marks: Schema.optionalKey(Schema.Array(Data).check(Schema.isMaxLength(64))),
      accuser: Schema.optionalKey(Short),
      disowns: Schema.optionalKey(Short),
      isExcluded: Schema.optionalKey(Schema.Boolean),
      isMember: Schema.Boolean,
      removedAt: Schema.optionalKey(Count),
      isVoter: Schema.optionalKey(Schema.Boolean),
      votersHash: Schema.optionalKey(Short),
    }),
  ),
};

/** `Credentials`, in a frame of their own. */
export const CredentialsSchema = Schema.Struct({
  data: credentials.data.schema,
  identity: credentials.identity.schema,
});

/** What both ends of a connection present. `peer-release.ts` refuses a peer that lacks a field. */
export const GreetingSchema = Schema.Struct({
  ...credentials,
  release: Schema.optionalKey(Short),
  reports: Schema.optionalKey(Schema.Boolean),
});
export type Greeting = typeof GreetingSchema.Type;

/**
 * The first frame of a connection: who connects, to which server, and for what. `address` is where
 * other servers reach the one that connects, if it knows. `electionTimeout` is in milliseconds.
 */
export const HelloSchema = Schema.Struct({
  cluster: Name,
  from: Name,
  to: Name,
  purpose: PurposeSchema,
  address: Schema.optionalKey(Address),
  electionTimeout: Schema.optionalKey(Schema.Finite),
  /** The dialler sends a ping at this interval. */
  pingMs: Schema.optionalKey(Schema.Finite),
  ...GreetingSchema.fields,
});
export type Hello = typeof HelloSchema.Type;

/** Why a hello or a snapshot is refused. */
export const RefusalSchema = Schema.Struct({
  reason: Schema.String,
  code: Schema.optionalKey(Schema.String),
  ...GreetingSchema.fields,
});

export const ReportSchema = Schema.Struct({
  run: Name,
  confirmed: Count,
  version: Count,
  ledgerFormat: Schema.optionalKey(Count),
  mayPause: Schema.optionalKey(Schema.Boolean),
  seals: Schema.optionalKey(Schema.declare(isNote)),
  outcomes: Schema.Struct({
    after: Count,
    upTo: Count,
    needs: Count,
    source: Short,
    isBrief: Schema.Boolean,
  }),
  health: Schema.Literals(["sound", "diverged", "stopped"]),
});

/**
 * The beginning of a snapshot's transfer. `sha256` is the hash of all bytes in hexadecimal.
 * `removed` names the servers that were removed before, which the snapshot does not say.
 */
export const SnapshotHeaderSchema = Schema.Struct({
  /** The kernel's message that brings the snapshot, not checked yet. */
  message: Schema.Unknown,
  bytes: Count,
  sha256: Schema.String.check(Schema.isPattern(/^[0-9a-f]{64}$/)),
  removed: Schema.Array(Name),
});
/** The same once its message was checked. */
export type SnapshotHeader = typeof SnapshotHeaderSchema.Type & {
  readonly message: InstallSnapshotRequest;
};

/** How many bytes of the snapshot the receiver has already. The sender continues there. */
export const SnapshotOffsetSchema = Schema.Struct({ offset: Count });
