package kontiki.pki.transport;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import kontiki.pki.transport.Http2Client.Response;
import kontiki.pki.transport.internal.proxy.ProxyDialer;
import org.jspecify.annotations.Nullable;

/** The HTTP clients of this module, behind one interface for the tests that all must pass. */
enum HttpClientKind {
  HTTP1,
  HTTP2,
  JDK,
  JDK_HTTP1,
  INSECURE;

  interface Sender {
    Response send(String method, String path, Headers headers, byte[] body, Duration timeout)
        throws IOException, InterruptedException;
  }

  record Client(Sender sender, Runnable closer) implements AutoCloseable {
    @Override
    public void close() {
      closer.run();
    }
  }

  /** A route that several clients share logs why its proxy refused, and gives the client a 502. */
  boolean sharesItsRoute() {
    return this == JDK_HTTP1 || this == INSECURE;
  }

  Client connect(TlsIdentity identity, URI server, @Nullable URI proxy) throws IOException {
    return switch (this) {
      case HTTP1 -> {
        var client = new Http1Client(identity, server, null, proxy);
        yield new Client(client::send, client::close);
      }
      case HTTP2 -> {
        if (proxy != null) {
          throw new IllegalArgumentException("this client cannot use a proxy");
        }
        var client = new Http2Client(identity, server);
        yield new Client(client::send, client::close);
      }
      case JDK -> {
        HttpsClient client =
            proxy == null
                ? HttpsClient.create(identity)
                : HttpsClient.createTunneled(identity, server, null, proxy);
        yield new Client(sender(client, server), client::close);
      }
      case JDK_HTTP1 -> {
        EgressRoute route = route(proxy);
        HttpsClient client = HttpsClient.createHttp1(identity).via(route);
        yield new Client(sender(client, server), both(client::close, route::close));
      }
      case INSECURE -> {
        EgressRoute route = route(proxy);
        var client = new InsecureHttpClient(route);
        yield new Client(sender(client, server), both(client::close, route::close));
      }
    };
  }

  private static Runnable both(Runnable first, Runnable second) {
    return () -> {
      first.run();
      second.run();
    };
  }

  private static EgressRoute route(@Nullable URI proxy) throws IOException {
    if (proxy == null) {
      return EgressRoute.DIRECT;
    }
    return EgressRoute.through(address -> {
      Socket socket =
          new ProxyDialer(URI.create("https://" + address), proxy).dial(Duration.ofSeconds(30));
      return new Dialer.Connection(socket.getInputStream(), socket.getOutputStream());
    });
  }

  private static Sender sender(HttpRequester client, URI server) {
    return (method, path, headers, body, timeout) -> {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(server.resolve(path))
              .method(method, BodyPublishers.ofByteArray(body))
              .timeout(timeout);
      headers.forEach(request::header);
      var response = client.send(request.build());
      Headers.Builder received = Headers.builder();
      response.headers().map().forEach((name, all) -> all.forEach(one -> received.add(name, one)));
      return new Response(response.statusCode(), received.build(), response.body());
    };
  }
}
