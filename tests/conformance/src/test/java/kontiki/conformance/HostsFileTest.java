package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for a container's {@code /etc/hosts}. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class HostsFileTest {
  private static final String MANAGED_HEADER = "# Kubernetes-managed hosts file.";

  @Test
  @DisplayName(
      "Kubelet when scheduling an agnhost Pod with hostAliases should write entries to /etc/hosts")
  void containsHostAliases(TestNamespace space) {
    assertThat(
            space.run(
                """
                hostAliases: [{ip: 123.45.67.89, hostnames: [foo, bar]}]
                containers: [{name: main, image: kontiki/kubia, command: [cat, /etc/hosts]}]
                """))
        .contains(MANAGED_HEADER)
        .containsPattern("(?m)^123\\.45\\.67\\.89\\s+foo\\s+bar$");
  }

  @Test
  @DisplayName("KubeletManagedEtcHosts should test kubelet managed /etc/hosts file")
  void isManagedOnlyInPodNetwork(TestNamespace space) {
    space.pod(
        "own",
        """
        containers:
        - {name: plain, image: kontiki/kubia}
        - name: mounts
          image: kontiki/kubia
          command: [sleep, '600']
          volumeMounts: [{name: hosts, mountPath: /etc/hosts}]
        volumes: [{name: hosts, hostPath: {path: /etc/hosts, type: File}}]
        """);
    space.pod(
        "hosts",
        """
        hostNetwork: true
        containers: [{name: main, image: kontiki/kubia, command: [sleep, '600']}]
        """);
    space.awaitReady("own");
    assertThat(space.shell("own", "cat /etc/hosts")).startsWith(MANAGED_HEADER);
    assertThat(space.kubectl("exec", "own", "-c", "mounts", "--", "cat", "/etc/hosts"))
        .doesNotContain(MANAGED_HEADER);
    space.awaitReady("hosts");
    assertThat(space.shell("hosts", "cat /etc/hosts")).doesNotContain(MANAGED_HEADER);
  }
}
