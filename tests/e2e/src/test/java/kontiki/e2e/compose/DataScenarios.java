package kontiki.e2e.compose;

import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Result;
import org.junit.jupiter.api.Test;

/** Keeps the data of anonymous volumes and bind mounts. */
public abstract class DataScenarios {
  private static final String UP = "up --wait-timeout 120";

  private final Host host;
  private final Cluster cluster;

  protected DataScenarios(ComposeCluster shared) {
    host = shared.host();
    cluster = shared.cluster();
  }

  /** A service that starts its successor first has emptyDir volumes, as all had in 1.1.0. */
  @Test
  void anAnonymousVolumeMovesToAPvcWithWhatItsContainerWroteLast() {
    Project moved = Project.named(host, "moved");
    String service =
        """
        db: {<<: *kubia, volumes: [/data], stop_grace_period: 30s,
          entrypoint: [sh, -c, 'trap "echo flushed >/data/last; exit" TERM; sleep 9999 & wait']%s}\
        """;
    moved
        .withServices(service.formatted(", deploy: {update_config: {order: start-first}}"))
        .compose(UP)
        .succeeds("anonymous volume /data is deleted with each pod");

    Project single = moved.withServices(service.formatted(""));
    single.compose(UP).succeeds("moving the data");
    moved.compose("exec -T db cat /data/last").succeeds("^flushed$");

    single.compose(UP + " --renew-anon-volumes").succeeds();
    moved.compose("exec -T db cat /data/last").fails("No such file");
    single.compose("down --volumes").succeeds("db.data-.* deleted");
  }

  @Test
  void aWritableBindMountKeepsItsServiceOnOneNode() {
    Project bound =
        Project.named(host, "bound").withServices("db: {<<: *kubia, volumes: ['/var/lib/db:/db']}");
    bound.compose(UP).succeeds();
    String node = cluster.kubectl("get pods -n bound -o yaml").extract("nodeName: (.*)");
    bound.compose("down --volumes").succeeds();

    cluster.kubectl("cordon", node).succeeds();
    Result whileCordoned = bound.compose("up --wait-timeout 30");
    cluster.kubectl("uncordon", node).succeeds();
    whileCordoned.fails("not ready within .*node affinity");

    bound.compose(UP).succeeds();
    cluster.kubectl("get pods -n bound -o yaml").succeeds("nodeName: " + node);
    bound.compose("down").succeeds();
  }
}
