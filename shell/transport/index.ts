/** The transport over TCP, with mutual TLS. */
export { identityUri, TransportCertificates } from "./certificates.ts";
export {
  defaultLimits,
  isLoopback,
  parseAddress,
  type TlsOptions,
  type TransportLimits,
  type TransportOptions,
} from "./options.ts";
export { type TransportCounters, TransportStatus } from "./settings.ts";
export { type TcpServices, tcpTransport } from "./transport.ts";
