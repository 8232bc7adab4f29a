package kontiki.orchestrator.apiserver.storage;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Reads the status of every datastore member, also of those that are not among this API server's
 * endpoints. It works without a quorum, and connects only on demand. Thread-safe.
 */
public final class DatastoreMemberReader {
  private static final int TIMEOUT_SECONDS = 3;

  private final List<URI> endpoints;
  private final Function<URI, ManagedChannel> connector;

  public DatastoreMemberReader(List<URI> endpoints, Function<URI, ManagedChannel> connector) {
    this.endpoints = List.copyOf(endpoints);
    this.connector = connector;
  }

  /** Returns one object for each member, sorted by name. */
  public List<JsonObject> read() {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results =
          members().stream()
              .sorted(Comparator.comparing(Member::getName))
              .map(one -> CompletableFuture.supplyAsync(() -> describe(one), threads))
              .toList();
      return results.stream().map(CompletableFuture::join).toList();
    }
  }

  /** If no endpoint responds, the endpoints are all that is known of the members. */
  private List<Member> members() {
    List<Member> configured = new ArrayList<>();
    for (URI endpoint : endpoints) {
      ManagedChannel channel = connector.apply(endpoint);
      try {
        return ClusterGrpc.newBlockingStub(channel)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList();
      } catch (StatusRuntimeException _) {
        configured.add(Member.newBuilder().addClientURLs(endpoint.toString()).build());
      } finally {
        channel.shutdownNow();
      }
    }
    return configured;
  }

  private JsonObject describe(Member member) {
    String url = member.getClientURLsList().stream().findFirst().orElse("");
    JsonObject result =
        JsonObject.of("name", member.getName(), "endpoint", url, "learner", member.getIsLearner());
    if (url.isEmpty()) {
      return result.put("error", "the member has not started yet");
    }
    ManagedChannel channel;
    try {
      channel = connector.apply(URI.create(url));
    } catch (IllegalArgumentException e) {
      return result.put("error", "cannot connect to the member: " + e.getMessage());
    }
    try {
      addStatus(
          result,
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      result.put("error", "the member's status request failed: " + e.getStatus().getCode());
    } finally {
      channel.shutdownNow();
    }
    return result;
  }

  private static void addStatus(JsonObject result, MaintenanceGrpc.MaintenanceBlockingStub member) {
    StatusResponse status = member.status(StatusRequest.getDefaultInstance());
    long id = status.getHeader().getMemberId();
    result
        .put("version", status.getVersion())
        .put("leader", status.getLeader() == id)
        .put("sizeBytes", status.getDbSize())
        .put("inUseBytes", status.getDbSizeInUse());
    if (status.getDbSizeQuota() > 0) {
      result.put("quotaBytes", status.getDbSizeQuota());
    }
    if (status.getErrorsCount() == 0) {
      return;
    }
    // The errors include the alarms as text. Listing them needs a leader, and a voting member.
    if (status.getLeader() == 0 || status.getIsLearner()) {
      result.put("error", String.join(", ", status.getErrorsList()).strip());
      return;
    }
    JsonArray alarms = result.ensureList("alarms");
    for (AlarmMember alarm : member.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      if (alarm.getMemberID() == id) {
        alarms.append(alarm.getAlarm().name());
      }
    }
  }
}
