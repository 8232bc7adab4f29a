"""An admission webhook and an aggregated API group for the end-to-end tests. Runs in a pod.

/certificates holds tls.crt, tls.key and proxy.crt, the CA of the front proxy that may name the user
in request headers.
"""
import http.server
import json
import socketserver
import ssl

GROUP = "/apis/tea.example.com/v1"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review["request"]
        allowed = request["name"] != "coffee"
        response = {"uid": request["uid"], "allowed": allowed}
        if not allowed:
            response["status"] = {"message": "only tea is served here"}
        self.answer({**review, "request": None, "response": response})

    def do_GET(self):
        proxy = dict(part[0] for part in (self.connection.getpeercert() or {}).get("subject", ()))
        kinds = [{"name": "cups", "singularName": "cup", "namespaced": True, "kind": "Cup", "verbs": ["get", "list"]}]
        if self.path.split("?")[0] == GROUP:
            self.answer({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "tea.example.com/v1", "resources": kinds})
        elif proxy.get("commonName") != "front-proxy-client":
            self.answer({"kind": "Status", "code": 401, "message": "not a proxy: %s" % proxy}, 401)
        else:
            cup = {"apiVersion": "tea.example.com/v1", "kind": "Cup", "metadata": {"name": "of-" + self.headers["X-Remote-User"]}}
            self.answer({"kind": "CupList", "apiVersion": "tea.example.com/v1", "metadata": {}, "items": [cup]})

    def answer(self, tree, status=200):
        body = json.dumps(tree).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("/certificates/tls.crt", "/certificates/tls.key")
tls.load_verify_locations("/certificates/proxy.crt")
tls.verify_mode = ssl.CERT_OPTIONAL
server = Server(("", 8443), Handler)
server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
print("serving", flush=True)
server.serve_forever()
