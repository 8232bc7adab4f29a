package kontiki.orchestrator.cli.stream;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.transport.streams.SpdyConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on local TCP ports and forwards each connection to a port of a pod. Every connection has
 * its own SPDY connection to the API server, so a slow one does not hold up the others.
 */
final class PortForwardLocalListener implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(PortForwardLocalListener.class);
  private static final int MAX_CONNECTIONS = 512;
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int MAX_ERROR_BYTES = 64 << 10;
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofSeconds(1);

  private final CtlApiConnection session;
  private final String path;
  private final PrintWriter out;
  private final PrintWriter err;
  private final List<ServerSocketChannel> listeners = new ArrayList<>();
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);

  PortForwardLocalListener(
      CtlApiConnection session, CtlFetchedObject pod, PrintWriter out, PrintWriter err) {
    this.session = session;
    this.path = pod.path() + "/portforward";
    this.out = out;
    this.err = err;
  }

  /** Fails early, before the first connection, if the pod is unreachable. */
  void check() throws IOException {
    connect().close();
  }

  private SpdyConnection connect() throws IOException {
    return session.upgrade(path, "portforward.k8s.io");
  }

  /**
   * Starts listening.
   *
   * @param localPort 0 for any free port
   * @return the local port
   */
  int listen(InetAddress address, int localPort, int podPort) throws IOException {
    boolean ipv6 = address instanceof Inet6Address;
    ServerSocketChannel listener;
    try {
      listener =
          ServerSocketChannel.open(
              ipv6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
    } catch (UnsupportedOperationException absent) {
      throw new IOException("this host has no IPv6", absent);
    }
    listeners.add(listener);
    listener.bind(new InetSocketAddress(address, localPort), MAX_CONNECTIONS);
    int port = listener.socket().getLocalPort();
    String host = address.getHostAddress().replaceFirst("^(0:){7}0?", "::");
    out.println(
        "Forwarding from " + (ipv6 ? "[" + host + "]" : host) + ":" + port + " -> " + podPort);
    Thread.startVirtualThread(() -> accept(listener, port, podPort));
    return port;
  }

  private void accept(ServerSocketChannel listener, int port, int podPort) {
    try {
      while (listener.isOpen()) {
        connections.acquire();
        try {
          Socket client = listener.accept().socket();
          out.println("Handling connection for " + port);
          Thread.startVirtualThread(() -> forward(client, port, podPort));
        } catch (IOException failed) {
          connections.release();
          if (listener.isOpen()) {
            err.println("error: cannot accept on port " + port + ": " + failed.getMessage());
            Thread.sleep(ACCEPT_RETRY_DELAY);
          }
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void forward(Socket client, int port, int podPort) {
    try (client;
        SpdyConnection pod = connect()) {
      client.setTcpNoDelay(true);
      int errors = pod.open(headers("error", podPort));
      pod.send(errors, new byte[0], true);
      int data = pod.open(headers("data", podPort));
      Thread.startVirtualThread(() -> send(client, pod, data));
      receive(client, pod, data, errors);
    } catch (IOException | ApiException failed) {
      err.println("error: forwarding " + port + " -> " + podPort + ": " + failed.getMessage());
    } finally {
      connections.release();
    }
  }

  private static Map<String, String> headers(String type, int podPort) {
    return Map.of("streamtype", type, "port", String.valueOf(podPort), "requestid", "0");
  }

  private static void receive(Socket client, SpdyConnection pod, int data, int errors)
      throws IOException {
    ByteArrayOutputStream error = new ByteArrayOutputStream();
    Set<Integer> open = new TreeSet<>(List.of(data, errors));
    while (!open.isEmpty()) {
      SpdyConnection.Data frame = pod.read();
      if (frame == null) {
        break;
      }
      if (frame.stream() == data && open.contains(data)) {
        client.getOutputStream().write(frame.content());
        if (frame.last()) {
          client.shutdownOutput();
        }
      } else if (error.size() < MAX_ERROR_BYTES) {
        error.writeBytes(frame.content());
      }
      if (frame.last()) {
        open.remove(frame.stream());
      }
    }
    if (error.size() > 0) {
      throw new IOException(TableFormatter.printable(error.toString(StandardCharsets.UTF_8)));
    }
  }

  /** Copies data to the pod, and half-closes the stream when the client finishes or disconnects. */
  private static void send(Socket client, SpdyConnection pod, int data) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      try {
        InputStream in = client.getInputStream();
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
          pod.send(data, Arrays.copyOf(buffer, n), false);
        }
      } finally {
        pod.send(data, new byte[0], true);
      }
    } catch (IOException closed) {
      // Either side may close first; the receiving thread reports a failure.
      LOG.debug("stopped forwarding to the pod cause={}", closed.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocketChannel listener : listeners) {
      listener.close();
    }
  }
}
