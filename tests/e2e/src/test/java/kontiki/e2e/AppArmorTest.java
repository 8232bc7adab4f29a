package kontiki.e2e;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the kernel enforces the AppArmor profiles of pods. */
@Tag("long")
class AppArmorTest {
  private static final String PROFILE =
      """
      profile no-tmp flags=(attach_disconnected) {
        file,
        signal,
        unix,
        deny /tmp/** w,
      }
      """;

  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: app}
      spec:
        terminationGracePeriodSeconds: 1
        securityContext: {appArmorProfile: {type: Localhost, localhostProfile: no-tmp}}
        containers:
        - {name: inherited, %1$s}
        - {name: default, %1$s, securityContext: {appArmorProfile: {type: RuntimeDefault}}}
        - {name: unconfined, %1$s, securityContext: {appArmorProfile: {type: Unconfined}}}
        - {name: missing, %1$s, securityContext: {appArmorProfile: {type: Localhost, localhostProfile: absent}}}
      """
          .formatted(
              "image: kontiki/kubia, command: [sh, -c, 'cat /proc/self/attr/current; touch /tmp/a"
                  + " && echo written; sleep 9999']");

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void eachContainerRunsWithItsProfile() {
    Host host = testbed.addHost("laptop");
    host.write("/etc/apparmor.d/no-tmp", PROFILE);
    host.run("apparmor_parser", "/etc/apparmor.d/no-tmp").succeeds();
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    cluster.apply(POD);

    Poll.within(
        300,
        () -> {
          cluster.kubectl("logs app -c unconfined").succeeds("unconfined", "^written$");
          cluster
              .kubectl("logs app -c inherited")
              .succeeds("^no-tmp .enforce", "Permission denied");
          cluster
              .kubectl("logs app -c default")
              .succeeds("^cri-containerd.apparmor.d .enforce", "^written$");
        });
    cluster.kubectl("exec app -c inherited -- touch /tmp/b").fails("Permission denied");

    testbed.step("a container whose profile is not loaded does not start");
    Poll.within(
        120,
        () ->
            cluster
                .kubectl("get pod app -o jsonpath={..waiting.message}")
                .succeeds("profile not found absent"));
    cluster.down();
  }
}
