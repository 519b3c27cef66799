// Loaded before Azurite. Azurite knows only the accounts that it was started with, and checks no
// role, so the gateway tells it both in headers. Shared keys and signatures are still Azurite's to check.
const { createRequire } = require("node:module");
const azurite = createRequire(require("node:fs").realpathSync(process.argv[1]));
const prototypeOf = (path) => azurite(path).default.prototype;

const keys = new Map();
prototypeOf("./common/AccountDataStore").getAccount = (name) =>
  keys.has(name) ? { name, key1: Buffer.from(keys.get(name), "base64") } : undefined;

let store;
const stores = prototypeOf("./blob/persistence/LokiBlobMetadataStore");
const init = stores.init;
stores.init = function () {
  store = this;
  return init.call(this);
};

function backdate({ account, container, blob }, seconds) {
  const blobs = store.db.getCollection(store.BLOBS_COLLECTION);
  const found = blobs.findOne({ accountName: account, containerName: container, name: blob });
  for (const time of found ? ["creationTime", "lastModified"] : []) {
    found.properties[time] = new Date(new Date(found.properties[time]) - seconds * 1000);
  }
}

const blobs = prototypeOf("./blob/middlewares/AuthenticationMiddlewareFactory");
const authenticate = blobs.authenticate;
blobs.authenticate = async function (context, request, ...others) {
  const [key, age, allows] = ["key", "backdate", "allows"].map((name) => request.getHeader(`x-gateway-${name}`));
  if (key) keys.set(context.account, key);
  if (age) backdate(context, Number(age));
  return allows ? allows === "true" : authenticate.call(this, context, request, ...others);
};
prototypeOf("./queue/middlewares/AuthenticationMiddlewareFactory").authenticate = async (request) =>
  Boolean(request.header("x-gateway-allows"));

// Its database sorts all indexes again for each blob or extent that it removes this way. The garbage
// collection, every ten minutes, then answers no request for minutes.
azurite("lokijs").Collection.prototype.findAndRemove = function (filter) {
  for (const found of this.find(filter)) this.remove(found);
};

// It uses the index of a filter's first field only, which Azurite makes the account.
const rows = azurite("lokijs").Resultset.prototype;
const find = rows.find;
rows.find = function (filter, firstOnly) {
  const field = ["blobName", "name"].find((each) => typeof filter?.[each] === "string");
  return find.call(this, field ? { [field]: filter[field], ...filter } : filter, firstOnly);
};

// It ends with the gateway, however that ends.
process.stdin.on("end", () => process.exit()).resume();
