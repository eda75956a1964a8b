# Run it with --directory-path disk=FOLDER, and with EVERY in the environment.
using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [(name = "main", worker = .main), (name = "disk", disk = (writable = true))],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")],
);

const main :Workerd.Worker = (
  modules = [(name = "worker.js", esModule = embed "worker.js")],
  compatibilityDate = "2027-01-01",
  durableObjectNamespaces = [(className = "Match", uniqueKey = "match", enableSql = true, preventEviction = true)],
  durableObjectStorage = (localDisk = "disk"),
  bindings = [(name = "MATCH", durableObjectNamespace = "Match"), (name = "EVERY", fromEnvironment = "EVERY")],
  globalOutbound = "main",
);
