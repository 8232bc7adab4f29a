package kontiki.node.kubelet.probe;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * A connection to an untrusted container. All reads, including those of TLS, share one deadline and
 * a limit of {@link #MAX_BYTES}. Not thread-safe.
 */
final class ProbeSocket extends Socket {
  private static final int MAX_BYTES = 256 << 10;
  private static final int LOOKUP_THREADS = 4;

  /** A DNS lookup blocks its carrier thread, so slow ones would stall all virtual threads. */
  private static final ThreadPoolExecutor LOOKUPS =
      new ThreadPoolExecutor(
          LOOKUP_THREADS,
          LOOKUP_THREADS,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("probe-lookup").factory());

  private final long deadlineNanos;
  private long received;

  /** A host name was not resolved in time, perhaps because of other pods' lookups. */
  static final class LookupTimeoutException extends IOException {
    private static final long serialVersionUID = 1L;

    LookupTimeoutException(String host) {
      super("lookup " + host + ": timed out");
    }
  }

  /** Creates an unconnected socket, with a deadline in terms of {@link System#nanoTime}. */
  ProbeSocket(long deadlineNanos) {
    super(Proxy.NO_PROXY);
    this.deadlineNanos = deadlineNanos;
  }

  void connect(String host, int port) throws IOException {
    InetAddress address = IpAddresses.isAddress(host) ? InetAddress.ofLiteral(host) : lookUp(host);
    connect(new InetSocketAddress(address, port), millisLeft());
  }

  private InetAddress lookUp(String host) throws IOException {
    FutureTask<InetAddress> lookup = new FutureTask<>(() -> InetAddress.getByName(host));
    LOOKUPS.execute(lookup);
    try {
      return lookup.get(millisLeft(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException unknown) {
      throw new UnknownHostException("lookup " + host + ": no such host");
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw new LookupTimeoutException(host);
    } catch (TimeoutException slow) {
      throw new LookupTimeoutException(host);
    } finally {
      LOOKUPS.remove(lookup);
    }
  }

  private int millisLeft() throws SocketTimeoutException {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (millis <= 0) {
      throw new SocketTimeoutException("context deadline exceeded");
    }
    return (int) Math.min(millis, Integer.MAX_VALUE);
  }

  @Override
  public InputStream getInputStream() throws IOException {
    InputStream in = super.getInputStream();
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        if (received > MAX_BYTES) {
          throw new IOException("the response is longer than " + MAX_BYTES + " bytes");
        }
        setSoTimeout(millisLeft());
        int count = in.read(into, offset, length);
        received += Math.max(0, count);
        return count;
      }
    };
  }
}
