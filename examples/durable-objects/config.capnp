using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    (name = "list", worker = (
      modules = [(name = "worker.js", esModule = embed "dist/worker.js")],
      compatibilityDate = "2026-01-01",
      durableObjectNamespaces = [(className = "Member", uniqueKey = "members", enableSql = true)],
      durableObjectStorage = (localDisk = "data"),
      bindings = [(name = "MEMBERS", durableObjectNamespace = "Member")],
    )),
    (name = "data", disk = (path = "data", writable = true)),
  ],
  sockets = [(name = "http", address = "127.0.0.1:8787", http = (), service = "list")],
);
