// Clients for the services of Flotilla, from the definitions in the folder proto.
//
//   const kv = connect('Kv', '127.0.0.1:7101');
//   kv.PutWith({ key: 'seat/1', value: 'ada', expiry: { never: true }, if_version: 0 }, callback);
//
// The loader alone would read such strings as base64, drop a misspelt field and round a large
// number, all in silence. These clients send strings as UTF-8, and throw a TypeError for the rest.
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

// Sessions and versions have 64 bits, which a Number would round, so they arrive as strings.
const options = { includeDirs: ['proto'], keepCase: true, longs: String, enums: String, defaults: true };
const definitions = loader.loadSync(['kv', 'watch', 'view'].map((name) => `flotilla/v1/${name}.proto`), options);
const services = grpc.loadPackageDefinition(definitions).flotilla.v1;

function connect(service, endpoint, credentials = grpc.credentials.createInsecure()) {
  const client = new services[service](endpoint, credentials);
  for (const [name, method] of Object.entries(services[service].service)) {
    const send = client[name].bind(client);
    const check = (request) => message(method.requestType.type, request, name);
    client[name] = client[method.originalName] = method.requestStream
      ? (...rest) => checkedStream(send(...rest), check)
      : (request, ...rest) => send(check(request), ...rest);
  }
  return client;
}

function checkedStream(stream, check) {
  const write = stream.write.bind(stream);
  stream.write = (request, ...rest) => write(check(request), ...rest);
  const end = stream.end.bind(stream);
  stream.end = (last, ...rest) => end(last && typeof last === 'object' ? check(last) : last, ...rest);
  return stream;
}

function message(type, given, path) {
  demand(typeof given === 'object' && given && !Array.isArray(given), path, 'must be an object');
  const checked = {};
  for (const [name, value] of Object.entries(given)) {
    const at = `${path}.${name}`;
    const field = type.field.find((each) => each.name === name);
    demand(field, at, `is no field; ${type.name} has ${type.field.map((each) => each.name).join(', ')}`);
    if (value === undefined || value === null) continue;
    const isList = field.label === 'LABEL_REPEATED';
    demand(Array.isArray(value) === isList, at, isList ? 'must be an array' : 'cannot be an array');
    checked[name] = isList ? value.map((each) => convert(type, field, each, at)) : convert(type, field, value, at);
  }
  return checked;
}

function convert(parent, field, value, path) {
  switch (field.type) {
    case 'TYPE_MESSAGE':
      return message(typeOf(field, parent.nestedType), value, path);
    case 'TYPE_ENUM':
      demand(typeOf(field, parent.enumType).value.some((each) => each.name === value), path, `cannot be ${value}`);
      return value;
    case 'TYPE_BYTES':
      demand(typeof value === 'string' || value instanceof Uint8Array, path, 'must be a string or a Buffer');
      return Buffer.from(value);
    case 'TYPE_STRING':
      demand(typeof value === 'string', path, 'must be a string');
      return value;
    case 'TYPE_BOOL':
      demand(typeof value === 'boolean', path, 'must be true or false');
      return value;
    default:
      demand(typeof value === 'number' ? Number.isSafeInteger(value) : /^-?\d+$/.test(value), path, 'must be an exact integer');
      return integer(field.type, BigInt(value), path);
  }
}

function integer(type, value, path) {
  const bits = type.endsWith('64') ? 64 : 32;
  const fitted = /^TYPE_(UINT|FIXED)/.test(type) ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value);
  demand(fitted === value, path, 'is out of range');
  return bits === 64 ? String(value) : Number(value);
}

function typeOf(field, nested) {
  const name = field.typeName.split('.').pop();
  return nested.find((each) => each.name === name) ?? definitions[`flotilla.v1.${name}`].type;
}

function demand(holds, path, problem) {
  if (!holds) throw new TypeError(`${path} ${problem}`);
}

module.exports = { connect };
