package kontiki.orchestrator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ServerSocketFactory;
import kontiki.base.net.HttpHead;

/** An HTTP or SOCKS5 proxy that sends each connection to one loopback port, whatever its target. */
final class LoopbackProxy implements AutoCloseable {
  /** The requested host and port of each accepted connection. */
  final List<String> targets = new CopyOnWriteArrayList<>();

  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final ServerSocket listener;
  private final String credentials;

  /**
   * @param credentials the required {@code user:password}; empty for none
   */
  LoopbackProxy(ServerSocketFactory sockets, boolean socks, String credentials, int serverPort)
      throws IOException {
    this.listener = sockets.createServerSocket(0, 10, InetAddress.getLoopbackAddress());
    this.credentials = credentials;
    var _ =
        executor.submit(() -> {
          while (true) {
            Socket client = listener.accept();
            var _ = executor.submit(() -> serve(client, socks, serverPort));
          }
        });
  }

  int port() {
    return listener.getLocalPort();
  }

  private long serve(Socket client, boolean socks, int serverPort) throws IOException {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      if (!(socks ? acceptSocks(in, out) : acceptHttp(in, out))) {
        return 0;
      }
      var _ = executor.submit(() -> server.getInputStream().transferTo(out));
      return in.transferTo(server.getOutputStream());
    }
  }

  private boolean acceptHttp(DataInputStream in, OutputStream out) throws IOException {
    String head = HttpHead.read(in);
    String basic = Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    if (!credentials.isEmpty() && !head.contains("Proxy-Authorization: Basic " + basic + "\r\n")) {
      out.write("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n".getBytes(UTF_8));
      return false;
    }
    targets.add(head.split(" ", 3)[1]);
    out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
    return true;
  }

  private boolean acceptSocks(DataInputStream in, OutputStream out) throws IOException {
    in.skipNBytes(1);
    boolean offersPassword = field(in).contains("\2");
    if (credentials.isEmpty()) {
      out.write(new byte[] {5, 0});
    } else if (!offersPassword) {
      out.write(new byte[] {5, -1});
      return false;
    } else {
      out.write(new byte[] {5, 2});
      in.skipNBytes(1);
      if (!credentials.equals(field(in) + ":" + field(in))) {
        out.write(new byte[] {1, 1});
        return false;
      }
      out.write(new byte[] {1, 0});
    }
    in.skipNBytes(4);
    targets.add(field(in) + ":" + in.readUnsignedShort());
    out.write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    return true;
  }

  private static String field(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readUnsignedByte()), UTF_8);
  }

  @Override
  public void close() throws IOException {
    executor.shutdownNow();
    listener.close();
  }
}
