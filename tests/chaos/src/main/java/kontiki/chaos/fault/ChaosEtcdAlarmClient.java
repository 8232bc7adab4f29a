package kontiki.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.base.time.Poller;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;

/** Lists a cluster's alarms and disarms them, as an operator would after freeing disk space. */
record ChaosEtcdAlarmClient(ChaosEtcdCluster cluster) {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration DISARM_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  /** Describes the active alarms, as reported by the first member that responds. */
  String describeActive() {
    for (String member : cluster.members()) {
      try (var client = client(member)) {
        var alarms = list(client);
        return alarms.isEmpty()
            ? "no alarm"
            : alarms.stream()
                .map(alarm -> "alarm " + alarm.getAlarm())
                .distinct()
                .collect(Collectors.joining(", "));
      } catch (StatusRuntimeException e) {
        continue;
      }
    }
    return "no member responds";
  }

  /**
   * Disarms all alarms until every member accepts writes again. Restarts any member that exited for
   * lack of space, which can happen even after space was freed.
   *
   * @throws IOException if a member still rejects writes, with the reason
   */
  void disarm() throws IOException, InterruptedException {
    var poller = new Poller(DISARM_TIMEOUT, RETRY_INTERVAL);
    for (String member : cluster.members()) {
      try (var client = client(member)) {
        while (true) {
          try {
            for (var alarm : list(client)) {
              client.maintenance().alarm(request(AlarmRequest.AlarmAction.DEACTIVATE, alarm));
            }
            var key = KeyRange.single("disarmed").key();
            client.put(key, key);
            break;
          } catch (StatusRuntimeException e) {
            if (poller.isExpired()) {
              throw new IOException(
                  member + " still rejects writes after the alarm was disarmed: " + e.getMessage(),
                  e);
            }
            if (!cluster.isRunning(member)) {
              cluster.start(member);
            }
            poller.pause();
          }
        }
      }
    }
  }

  private KvClient client(String member) {
    return new KvClient(cluster.connect(member), CALL_TIMEOUT, RetryPolicy.NONE);
  }

  private static List<AlarmMember> list(KvClient client) {
    return client
        .maintenance()
        .alarm(request(AlarmRequest.AlarmAction.GET, AlarmMember.getDefaultInstance()))
        .getAlarmsList();
  }

  private static AlarmRequest request(AlarmRequest.AlarmAction action, AlarmMember alarm) {
    return AlarmRequest.newBuilder()
        .setAction(action)
        .setMemberID(alarm.getMemberID())
        .setAlarm(alarm.getAlarm())
        .build();
  }
}
