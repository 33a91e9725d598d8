/**
 * The search calls a kernel once for equal arguments, and under one naming of the servers. For a
 * user's kernel that is an assumption, so the contract checks of `checkProtocol` test it.
 */
import type { AnyProtocol } from "../../engine/auxiliary-state.ts";
import { ProtocolError } from "../../protocol/plain-data.ts";
import type { ProtocolEvent } from "../../protocol/protocol.ts";
import { symmetriesOf } from "../../protocol/reference-model.ts";
import { reactionText } from "../../protocol-check/checked-protocol.ts";
import { ContractChecks } from "../../protocol-check/contract-checks.ts";
import { clusterProtocol, networkBounds } from "../model/cluster-protocol.ts";
import type { World } from "../model/world.ts";

interface Call {
  readonly name: string;
  readonly process: unknown;
  readonly event: ProtocolEvent<unknown, unknown>;
}

/** Records the steps of a search, and repeats them afterwards. */
export class KernelContract {
  private readonly calls: Call[] = [];

  /** `protocol`, whose steps are recorded. */
  recording(protocol: AnyProtocol): AnyProtocol {
    return {
      ...protocol,
      step: (name, process, event) => {
        this.calls.push({ name, process, event });
        return protocol.step(name, process, event);
      },
    };
  }

  /** The first step that is not deterministic or, with `symmetry`, depends on names; or null. */
  async breach(world: World, symmetry: boolean): Promise<ProtocolError | null> {
    // Under this selection a step that throws has a result, too.
    const protocol = clusterProtocol(world, { properties: "end-to-end" }) as AnyProtocol;
    const [, ...permutations] = symmetriesOf(protocol, networkBounds(world.bounds), symmetry);
    const contracts = new ContractChecks(protocol, permutations);
    const isFifo = world.bounds.network === "fifo";
    try {
      for (const call of this.calls) {
        contracts.invoke(
          {
            title: "the kernel's step",
            call: ({ name, process, event }: Call) => protocol.step(name, process, event),
            validate: () => {},
            textOf: (result, rename) => reactionText(result, rename, isFifo),
          },
          call,
        );
      }
      await contracts.recheck();
      return null;
    } catch (error) {
      if (error instanceof ProtocolError) return error;
      throw error;
    }
  }
}
