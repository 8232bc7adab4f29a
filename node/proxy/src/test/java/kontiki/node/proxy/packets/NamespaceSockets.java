package kontiki.node.proxy.packets;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Callable;

/** Opens the JDK's sockets in a network namespace, where they stay whichever thread uses them. */
final class NamespaceSockets extends SelectorProvider {
  private final SelectorProvider real = SelectorProvider.provider();
  private final String namespace;

  NamespaceSockets(String namespace) {
    this.namespace = namespace;
  }

  private <T> T in(Callable<T> open) throws IOException {
    try {
      return Namespace.in(namespace, open);
    } catch (IOException failed) {
      throw failed;
    } catch (Exception failed) {
      throw new IOException("cannot open a socket in " + namespace, failed);
    }
  }

  @Override
  public DatagramChannel openDatagramChannel() throws IOException {
    return in(real::openDatagramChannel);
  }

  @Override
  public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
    return in(() -> real.openDatagramChannel(family));
  }

  @Override
  public ServerSocketChannel openServerSocketChannel() throws IOException {
    return in(real::openServerSocketChannel);
  }

  @Override
  public SocketChannel openSocketChannel() throws IOException {
    return in(real::openSocketChannel);
  }

  @Override
  public Pipe openPipe() throws IOException {
    return real.openPipe();
  }

  @Override
  public AbstractSelector openSelector() throws IOException {
    return real.openSelector();
  }
}
