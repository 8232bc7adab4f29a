package kontiki.pki.transport.internal.netty;

import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Passes commands from many threads to a connection's event loop, in order, with one wake-up and
 * one flush per batch. The callers bound the queue: each stream has a limit on unsent bytes.
 */
public final class ConnectionWriteQueue {
  /** The maximum number of commands between flushes, so that a busy connection keeps sending. */
  private static final int COMMANDS_PER_FLUSH = 128;

  private final Channel channel;
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  public ConnectionWriteQueue(Channel channel) {
    this.channel = channel;
  }

  /** Schedules the command on the event loop, followed by a flush. */
  public void add(Runnable command) {
    commands.add(command);
    schedule();
  }

  /** Like {@link #add}, but the command may wait until another one is scheduled. */
  public void addLazily(Runnable command) {
    commands.add(command);
  }

  public void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        channel.eventLoop().execute(this::drain);
      } catch (RejectedExecutionException e) {
        // The loop has shut down and the channel is closed. Drain on this thread to release
        // buffers.
        drain();
      }
    }
  }

  private void drain() {
    try {
      int ran = 0;
      Runnable command;
      while ((command = commands.poll()) != null) {
        command.run();
        if (++ran == COMMANDS_PER_FLUSH) {
          ran = 0;
          channel.flush();
        }
      }
      if (ran > 0) {
        channel.flush();
      }
    } finally {
      scheduled.set(false);
      if (!commands.isEmpty()) {
        schedule();
      }
    }
  }
}
