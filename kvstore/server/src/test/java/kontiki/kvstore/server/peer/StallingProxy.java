package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** A loopback proxy that accepts connections but forwards no data until it is opened. */
public final class StallingProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final int port;
  private final CountDownLatch connected = new CountDownLatch(1);
  private final CountDownLatch open = new CountDownLatch(1);
  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean isDropping;

  /**
   * @param port the target port
   */
  public StallingProxy(int port) throws IOException {
    this.port = port;
    listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  public void open() {
    open.countDown();
  }

  /** Discards all data from now on, and closes no connection. */
  public void dropData() {
    isDropping = true;
  }

  void awaitConnection() throws InterruptedException {
    connected.await();
  }

  public int connections() {
    return connections.get();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        connections.incrementAndGet();
        connected.countDown();
        Thread.ofVirtual().start(() -> forward(client));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void forward(Socket client) {
    try (client) {
      open.await();
      try (Socket member = new Socket(InetAddress.getLoopbackAddress(), port)) {
        Thread back = Thread.ofVirtual().start(() -> copy(member, client));
        copy(client, member);
        back.join();
      }
    } catch (IOException oneSideLeft) {
      // Both sockets are closed, which the other side should observe.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void copy(Socket from, Socket to) {
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[8192];
      for (int length; (length = in.read(buffer)) >= 0; ) {
        if (!isDropping) {
          out.write(buffer, 0, length);
        }
      }
      to.shutdownOutput();
    } catch (IOException oneSideLeft) {
      // The other direction closes by itself.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    open.countDown();
  }
}
