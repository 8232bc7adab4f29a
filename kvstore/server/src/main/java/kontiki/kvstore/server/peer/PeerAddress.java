package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.server.EndpointUrl;
import kontiki.pki.transport.FrameClient;
import kontiki.pki.transport.FrameConnection;
import kontiki.pki.transport.FrameHandler;

/**
 * The address of a peer listener. Its text form, which the Raft configuration stores, is {@code
 * host:port} or {@code unix:/path}, or {@code unix:./path} for a relative path.
 */
public record PeerAddress(String text) {
  private static final String UNIX = "unix:";

  /** etcd's tests name a socket file {@code host:port} and issue its certificate for that host. */
  private static final Pattern HOST_IN_FILE_NAME = Pattern.compile("\\./([\\w.-]+):\\d+");

  /** Returns the address of a valid peer URL. */
  public static PeerAddress ofUrl(String peerUrl) {
    EndpointUrl url = EndpointUrl.parse(peerUrl);
    if (!url.isUnixSocket()) {
      return new PeerAddress(url.host() + ":" + url.port());
    }
    return new PeerAddress(UNIX + (url.host().startsWith("/") ? "" : "./") + url.host());
  }

  /** Opens a connection without TLS, to find out whether a process listens. Blocks briefly. */
  public SocketChannel probe(int timeoutMillis) throws IOException {
    SocketChannel channel =
        isUnixSocket() ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
    try {
      if (isUnixSocket()) {
        // A blocking connect would wait without limit for a frozen process with a full backlog.
        channel.configureBlocking(false);
        channel.connect(UnixDomainSocketAddress.of(path()));
      } else {
        channel.socket().connect(new InetSocketAddress(host(), port()), timeoutMillis);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  CompletableFuture<FrameConnection> connect(FrameClient client, FrameHandler handler) {
    if (!isUnixSocket()) {
      return client.connect(host(), port(), handler);
    }
    Matcher name = HOST_IN_FILE_NAME.matcher(path());
    return client.connect(
        UnixDomainSocketAddress.of(path()), name.matches() ? name.group(1) : "localhost", handler);
  }

  public boolean isUnixSocket() {
    return text.startsWith(UNIX + "/") || text.startsWith(UNIX + "./");
  }

  private String path() {
    return text.substring(UNIX.length());
  }

  private String host() {
    return text.substring(0, text.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
  }

  private int port() {
    return Integer.parseInt(text.substring(text.lastIndexOf(':') + 1));
  }
}
