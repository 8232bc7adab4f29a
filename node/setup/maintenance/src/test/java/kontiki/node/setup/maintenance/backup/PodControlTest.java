package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import kontiki.base.time.Deadline;
import kontiki.node.setup.host.system.MemoryClock;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.NodeTask.Hook;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.junit.jupiter.api.Test;

/** Covers what the simulation lacks: several pods that share a volume, and have post hooks. */
class PodControlTest {
  private static final ClusterDataDirLayout LAYOUT = new ClusterDataDirLayout(Path.of("/data"));

  private final MemoryHost host = new MemoryHost(new MemoryClock(), _ -> {});
  private final Containers runtime = new Containers();

  /** Each pod has one container, whose ID is the pod's UID. */
  private static final class Containers implements ContainerRuntime {
    final Set<String> paused = new TreeSet<>();
    final List<String> hooked = new ArrayList<>();
    String stuck = "a";

    @Override
    public Map<String, String> containers(String podUid) {
      return Map.of("main", podUid);
    }

    @Override
    public int exec(String id, List<String> command, long timeoutSeconds) throws IOException {
      if (paused.contains(id)) {
        throw new IOException("cannot exec in a paused container");
      }
      hooked.add(id);
      return 0;
    }

    @Override
    public void pause(String id) {
      paused.add(id);
    }

    @Override
    public void resume(String id) throws IOException {
      if (id.equals(stuck)) {
        throw new IOException("ctr timed out");
      }
      paused.remove(id);
    }

    @Override
    public void close() {}
  }

  private PodControl pause(String node, String... pods) throws IOException {
    PodControl control = new PodControl(host, runtime, LAYOUT, node);
    Hook unlock = new Hook("main", List.of("unlock"), 30, true);
    for (String pod : pods) {
      var hooks = new PodHooks(pod, "shop/" + pod, null, unlock, List.of("shop/data"), null);
      control.runPreHooks(List.of(hooks), Deadline.NONE);
    }
    control.pause(new TreeSet<>(List.of(pods)), Duration.ofSeconds(10));
    return control;
  }

  private List<String> recover() throws IOException {
    return PodControl.recover(host, LAYOUT, _ -> runtime, true);
  }

  @Test
  void aStuckContainerDelaysOnlyItsOwnPostHook() throws IOException {
    PodControl control = pause("n1", "a", "b");

    assertThatThrownBy(control::resume).hasMessageContaining("container a on node n1");
    assertThat(control.runPostHooks()).isEmpty();

    assertThat(runtime.paused).containsExactly("a");
    assertThat(runtime.hooked).containsExactly("b");
    assertThat(control.refusal()).isPresent();
    runtime.stuck = "";
    assertThat(recover()).isEmpty();
    assertThat(runtime.paused).isEmpty();
    assertThat(runtime.hooked).containsExactly("b", "a");
    assertThat(PodControl.files(host, LAYOUT)).isEmpty();
  }

  @Test
  void theRecoveryGoesOnAfterAStuckContainerAndRunsEachHookOnce() throws IOException {
    pause("n1", "a", "b");
    pause("n2", "c");

    assertThat(recover()).singleElement().asString().contains("container a on node n1");
    assertThat(recover()).hasSize(1);

    assertThat(runtime.paused).containsExactly("a");
    assertThat(runtime.hooked).containsExactly("b", "c");
  }
}
