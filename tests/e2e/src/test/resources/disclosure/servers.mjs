// node servers.mjs TRACE_FILE [CSI_SOCKET]: a trace collector on loopback. With a socket, also a registry on loopback and a CSI
// driver, whose errors quote the credentials that they were sent.
import { execSync } from "node:child_process";
import fs from "node:fs";
import http2 from "node:http2";
import https from "node:https";

const [traceFile, socket] = process.argv.slice(2);
const EMPTY = Buffer.alloc(0);

/** Encodes a protobuf field of less than 128 bytes. */
const field = (number, value) => Buffer.concat([Buffer.from([(number << 3) | 2, value.length]), Buffer.from(value)]);

/** The handler returns a short response message, or the text of an error. */
function grpc(handler) {
  return http2.createServer((request, response) => {
    const chunks = [];
    request.on("data", (chunk) => chunks.push(chunk));
    request.on("end", () => {
      const result = handler(request.url.split("/").pop(), Buffer.concat(chunks));
      response.setHeader("content-type", "application/grpc");
      if (typeof result === "string") {
        response.addTrailers({ "grpc-status": 13, "grpc-message": encodeURIComponent(result) });
        response.end(EMPTY);
      } else {
        response.addTrailers({ "grpc-status": 0 });
        response.end(Buffer.concat([Buffer.from([0, 0, 0, 0, result.length]), result]));
      }
    });
  });
}

function driver(method, request) {
  const call = /^Node(Stage|Publish|Expand)Volume$/.exec(method)?.[1];
  if (call && new RegExp(`fail.{0,2}${call}`).test(request.toString())) {
    return `${call} refused: ${request.toString().slice(0, 3000)}`;
  }
  const capability = (type) => field(1, field(1, [8, type]));
  const responses = {
    GetInfo: [field(1, "CSIPlugin"), field(2, "quoting.test"), field(3, socket), field(4, "1.0.0")],
    NodeGetInfo: [field(1, "node")],
    NodeGetCapabilities: [capability(1), capability(3)],
  };
  return Buffer.concat(responses[method] ?? []);
}

grpc((_, spans) => {
  fs.appendFileSync(traceFile, spans);
  return EMPTY;
}).listen(4317, "127.0.0.1", () => console.log("listening"));

if (socket) {
  grpc(driver).listen(socket);
  const pem = execSync("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=registry -keyout -");
  https
    .createServer({ key: pem, cert: pem }, ({ headers: { authorization } }, response) => {
      response.writeHead(authorization ? 403 : 401, { "www-authenticate": 'Basic realm="test"' }).end(authorization);
    })
    .listen(5000, "127.0.0.1");
}
