package kontiki.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;

/** The component processes of a host's default cluster, by their names in {@code status}. */
public record Components(Host host) {
  /** Waits until all components are healthy, and returns the process ID of this one. */
  public String pid(String component) {
    String pid = Poll.value(60, () -> Cluster.componentPids(host)).get(component);
    assertThat(pid).as("the process of %s", component).isNotNull();
    return pid;
  }

  /** Kills the component's process, and waits until another one runs. */
  public void killAndAwaitRestart(String component) {
    String pid = pid(component);
    host.run("kill", "-KILL", pid).succeeds();
    awaitRestart(component, pid);
  }

  public void awaitRestart(String component, String oldPid) {
    Poll.within(
        120,
        () ->
            assertThat(Cluster.componentPids(host).get(component))
                .isNotNull()
                .isNotEqualTo(oldPid));
  }
}
