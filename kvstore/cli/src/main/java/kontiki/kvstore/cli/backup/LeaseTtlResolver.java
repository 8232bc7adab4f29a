package kontiki.kvstore.cli.backup;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.pb.BackupLease;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;

/**
 * Looks up the TTLs of the leases that keys are attached to, because watch events carry only lease
 * IDs. Not thread-safe.
 */
final class LeaseTtlResolver {
  /** The maximum number of lease IDs to remember. Beyond it, some leases are looked up again. */
  private static final int MAX_KNOWN_LEASES = 100_000;

  private static final int MAX_IN_FLIGHT = 100;

  private final LeaseGrpc.LeaseFutureStub stub;
  private final long timeoutSeconds;
  private final Set<Long> known = new HashSet<>();

  LeaseTtlResolver(Channel channel, long timeoutSeconds) {
    this.stub = LeaseGrpc.newFutureStub(channel);
    this.timeoutSeconds = timeoutSeconds;
  }

  /** Returns the leases in the events that have not been returned before, omitting expired ones. */
  List<BackupLease> resolve(List<Event> events) {
    if (known.size() > MAX_KNOWN_LEASES) {
      known.clear();
    }
    List<BackupLease> found = new ArrayList<>();
    List<ListenableFuture<LeaseTimeToLiveResponse>> pending = new ArrayList<>();
    for (Event event : events) {
      long id = event.getKv().getLease();
      if (id != 0 && known.add(id)) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        pending.add(
            stub.withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS).leaseTimeToLive(request));
      }
      if (pending.size() == MAX_IN_FLIGHT) {
        collectResponses(pending, found);
      }
    }
    collectResponses(pending, found);
    return found;
  }

  private static void collectResponses(
      List<ListenableFuture<LeaseTimeToLiveResponse>> pending, List<BackupLease> found) {
    for (var call : pending) {
      try {
        LeaseTimeToLiveResponse lease = Futures.getUnchecked(call);
        if (lease != null && lease.getGrantedTTL() > 0) {
          found.add(
              BackupLease.newBuilder()
                  .setId(lease.getID())
                  .setTtlSeconds(lease.getGrantedTTL())
                  .build());
        }
      } catch (UncheckedExecutionException e) {
        throw e.getCause() instanceof StatusRuntimeException statusError ? statusError : e;
      }
    }
    pending.clear();
  }
}
