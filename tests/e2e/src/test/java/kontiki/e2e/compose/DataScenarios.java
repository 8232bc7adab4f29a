package kontiki.e2e.compose;

import java.nio.file.Path;
import java.util.List;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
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
    single.compose("down --volumes").succeeds("data-.*-db-0 deleted");
  }

  @Test
  void eachReplicaMovesItsOwnVolume() {
    Project pair = Project.named(host, "pair");
    String service = "db: {<<: *kubia, volumes: [/data], deploy: {replicas: 2%s}}";
    pair.withServices(service.formatted(", update_config: {delay: 1s}")).compose(UP).succeeds();
    pair.compose("exec -T --index 1 db touch /data/one").succeeds();
    pair.compose("exec -T --index 2 db touch /data/two").succeeds();

    pair.withServices(service.formatted("")).compose(UP).succeeds("moving the data");
    pair.compose("exec -T --index 1 db ls /data").succeeds("\\Aone\\s*\\z");
    pair.compose("exec -T --index 2 db ls /data").succeeds("\\Atwo\\s*\\z");
    pair.compose("down --volumes").succeeds();
  }

  /** As in 1.1.0, the output of convert leaves an image's volumes to the container runtime. */
  @Test
  void noCommandDeletesAnImagesVolumeBeforeUpHasMovedIt() {
    Path script = LocalCommands.resource("compose/docker/observer-images");
    host.shell("mkdir /var/lib/observer; cd /var/lib/observer; " + script).succeeds();
    host.kontiki("image load /var/lib/observer/observer-1.tar").succeeds();
    Project old = Project.named(host, "old");
    Project files =
        old.withServices("db: {<<: *kubia, image: localhost/observer:release}, web: *kubia");
    cluster.apply(files.compose("convert").succeeds().stdout());
    Poll.within(120, () -> old.compose("exec -T db touch /declared/row").succeeds());
    Poll.within(120, () -> old.compose("exec -T web true").succeeds());

    String refusal = "the service db keeps /declared in the pod .*run 'kontiki compose up'";
    for (String command : List.of("stop", "restart db", "down -t 1", "rm --stop --force")) {
      old.compose(command).fails(refusal);
    }
    old.withServices("web: *kubia").compose(UP + " --remove-orphans").fails(refusal);
    old.compose("restart web").succeeds();

    files.compose(UP).succeeds("db: moving the data");
    old.compose("restart db").succeeds();
    old.compose("exec -T db ls /declared").succeeds("^row$");
    old.compose("down --volumes").succeeds();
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
