package kontiki.node.kubelet.server;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import kontiki.node.kubelet.runtime.OutputFifos;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.objects.StartOnAttach;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a command that waits for its client, and sends its output. A slow client slows the
 * command. If the client disconnects, the command continues and its output is discarded.
 */
final class OutputFifoStreamer {
  private static final Logger LOG = LoggerFactory.getLogger(OutputFifoStreamer.class);
  private static final int HEADER_BYTES = 8;
  private static final int MAX_DATA_BYTES = 64 << 10;
  private static final int FIN_FLAG = 1 << 24;

  private final OutputStream client;
  private final CountDownLatch launched = new CountDownLatch(1);

  /** Keeps frames whole, and guards {@link #disconnected}. */
  private final ReentrantLock writeLock = new ReentrantLock();

  private boolean disconnected;

  OutputFifoStreamer(OutputStream client) {
    this.client = client;
  }

  /** Blocks until the command and its children have closed both streams. */
  void run(OutputFifos fifos, BooleanSupplier isRunning) throws IOException, InterruptedException {
    Thread stdout;
    Thread stderr;
    // Until the launcher has opened the FIFOs, these writers keep the readers from blocking in
    // open(2) and from reading an end of file.
    try (var _ = new RandomAccessFile(fifos.stdout().toFile(), "rw");
        var _ = new RandomAccessFile(fifos.stderr().toFile(), "rw")) {
      stdout = start(new FileInputStream(fifos.stdout().toFile()), StartOnAttach.STDOUT_STREAM);
      stderr = start(new FileInputStream(fifos.stderr().toFile()), StartOnAttach.STDERR_STREAM);
      while (!launched.await(KubeletConfig.RELIST_PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
        if (!isRunning.getAsBoolean()) {
          break;
        }
      }
    }
    stdout.join();
    stderr.join();
  }

  /** Reading a FIFO would block the carrier of a virtual thread. */
  private Thread start(InputStream fifo, int stream) {
    return Thread.ofPlatform().daemon().name("attach-output").start(() -> copy(fifo, stream));
  }

  private void copy(InputStream fifo, int stream) {
    byte[] frame = new byte[HEADER_BYTES + MAX_DATA_BYTES];
    try (fifo) {
      if (stream == StartOnAttach.STDERR_STREAM && fifo.read() >= 0) {
        launched.countDown();
      }
      int length;
      do {
        length = fifo.read(frame, HEADER_BYTES, MAX_DATA_BYTES);
        ByteBuffer.wrap(frame).putInt(stream).putInt(length < 0 ? FIN_FLAG : length);
        send(frame, HEADER_BYTES + Math.max(length, 0));
      } while (length >= 0);
    } catch (IOException failure) {
      // The stream gets no FIN flag, so the client reports that its output is incomplete.
      LOG.warn("event=output-not-read error={}", failure.toString());
    }
  }

  private void send(byte[] frame, int length) {
    writeLock.lock();
    try {
      if (!disconnected) {
        client.write(frame, 0, length);
        client.flush();
      }
    } catch (IOException closed) {
      disconnected = true;
      LOG.debug("event=output-discarded cause={}", closed.getMessage());
    } finally {
      writeLock.unlock();
    }
  }
}
