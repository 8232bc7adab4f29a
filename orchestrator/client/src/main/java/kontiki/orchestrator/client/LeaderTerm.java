package kontiki.orchestrator.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One candidacy of a component, from the start of its informers until it loses the lease. It owns
 * what the component creates for that time. Thread-safe.
 */
public final class LeaderTerm {
  private final BooleanSupplier mayWrite;
  private volatile boolean isOver;

  @GuardedBy("this")
  private final List<Runnable> cleanups = new ArrayList<>();

  public LeaderTerm(BooleanSupplier mayWrite) {
    this.mayWrite = mayWrite;
  }

  /**
   * Returns a client that writes only while no other process can hold the lease. It checks before
   * each request, because after a pause the workers may run before the elector does. Closing it
   * leaves the given client open.
   */
  public ApiClient restrict(ApiClient client) {
    return new ApiClient(new RestrictedTransport(client));
  }

  /** Runs the action when the term is over, or now if it already is. */
  public void onEnd(Runnable cleanup) {
    synchronized (this) {
      if (!isOver) {
        cleanups.add(cleanup);
        return;
      }
    }
    cleanup.run();
  }

  public boolean isOver() {
    return isOver;
  }

  /** Refuses all further requests, and then runs the cleanups, the latest first. Idempotent. */
  public void end() {
    List<Runnable> pending;
    synchronized (this) {
      isOver = true;
      pending = List.copyOf(cleanups);
      cleanups.clear();
    }
    pending.reversed().forEach(Runnable::run);
  }

  private final class RestrictedTransport implements ApiTransport {
    private final ApiClient client;

    RestrictedTransport(ApiClient client) {
      this.client = client;
    }

    @Override
    public Answer send(ApiRequest request) throws IOException {
      // The term is checked last, because the lease may be held again in a later one.
      if ((!request.method().equals("GET") && !mayWrite.getAsBoolean()) || isOver) {
        throw new IOException("not sent, because this process does not hold the leader lease");
      }
      return client.raw(request);
    }

    @Override
    public String server() {
      return client.server();
    }

    @Override
    public void close() {}
  }
}
