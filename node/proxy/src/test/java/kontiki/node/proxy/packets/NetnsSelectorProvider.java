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
final class NetnsSelectorProvider extends SelectorProvider {
  private final SelectorProvider delegate = SelectorProvider.provider();
  private final String namespace;

  NetnsSelectorProvider(String namespace) {
    this.namespace = namespace;
  }

  private <T> T in(Callable<T> open) throws IOException {
    try {
      return NetnsExecutor.in(namespace, open);
    } catch (IOException failed) {
      throw failed;
    } catch (Exception failed) {
      throw new IOException("cannot open a socket in " + namespace, failed);
    }
  }

  @Override
  public DatagramChannel openDatagramChannel() throws IOException {
    return in(delegate::openDatagramChannel);
  }

  @Override
  public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
    return in(() -> delegate.openDatagramChannel(family));
  }

  @Override
  public ServerSocketChannel openServerSocketChannel() throws IOException {
    return in(delegate::openServerSocketChannel);
  }

  @Override
  public SocketChannel openSocketChannel() throws IOException {
    return in(delegate::openSocketChannel);
  }

  @Override
  public Pipe openPipe() throws IOException {
    return delegate.openPipe();
  }

  @Override
  public AbstractSelector openSelector() throws IOException {
    return delegate.openSelector();
  }
}
