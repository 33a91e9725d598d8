/**
 * The replicated key-value service. Its state machines, and how to run it.
 * @module quorate/service
 */

export type { Durations } from "../shell/metrics/exposition.ts";
export type { Token } from "./api/auth.ts";
export type { KeyValueServer } from "./api/handler.ts";
export type { Role } from "./api/operations.ts";
export type { RateLimit } from "./api/rate-limit.ts";
export {
  ApiError,
  type ApiLimits,
  type ApiOptions,
  type ApiTls,
  type ServedApi,
} from "./api/server.ts";
export * from "./machines/cluster.ts";
export * from "./machines/key-value.ts";
export * from "./machines/key-value-command.ts";
export type { RecentEvent } from "./recent-events.ts";
export {
  type ListenAt,
  runService,
  type Service,
  type ServiceCertificates,
  type ServiceOptions,
  type ServiceServer,
} from "./service.ts";
