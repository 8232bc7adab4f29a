package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for security contexts. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SecurityContextTest {
  @Test
  @DisplayName(
      "Security Context When creating a container with runAsUser should run the container with uid"
          + " 65534")
  void appliesRunAsUser(TestNamespace space) {
    assertThat(run(space, "{}", "{runAsUser: 65534}", "id -u")).isEqualTo("65534\n");
  }

  @Test
  @DisplayName(
      "Security Context should support container.SecurityContext.RunAsUser And"
          + " container.SecurityContext.RunAsGroup")
  void appliesContainerUserAndGroup(TestNamespace space) {
    assertThat(run(space, "{}", "{runAsUser: 1001, runAsGroup: 2002}", "id -u; id -g"))
        .isEqualTo("1001\n2002\n");
  }

  @Test
  @DisplayName(
      "Security Context should support pod.Spec.SecurityContext.RunAsUser And"
          + " pod.Spec.SecurityContext.RunAsGroup")
  void appliesPodUserAndGroup(TestNamespace space) {
    assertThat(run(space, "{runAsUser: 1001, runAsGroup: 2002}", "{}", "id -u; id -g"))
        .isEqualTo("1001\n2002\n");
  }

  @Test
  @DisplayName(
      "Security Context When creating a pod with privileged should run the container as"
          + " unprivileged when false")
  void unprivilegedContainerCannotChangeNetwork(TestNamespace space) {
    assertThat(
            run(
                space,
                "{}",
                "{privileged: false}",
                "ip link add dummy1 type dummy || echo refused"))
        .contains("Operation not permitted", "refused");
  }

  @Test
  @DisplayName(
      "Security Context When creating a pod with readOnlyRootFilesystem should run the container"
          + " with writable rootfs when readOnlyRootFilesystem=false")
  void rootFilesystemIsWritable(TestNamespace space) {
    assertThat(
            run(space, "{}", "{readOnlyRootFilesystem: false}", "echo content > /file; cat /file"))
        .isEqualTo("content\n");
  }

  @Test
  @DisplayName(
      "Security Context when creating containers with AllowPrivilegeEscalation should not allow"
          + " privilege escalation when false")
  void deniesPrivilegeEscalation(TestNamespace space) {
    assertThat(
            run(
                space,
                "{}",
                "{runAsUser: 1000, allowPrivilegeEscalation: false}",
                "grep NoNewPrivs /proc/self/status"))
        .isEqualTo("NoNewPrivs:\t1\n");
  }

  @Test
  @DisplayName("Sysctls should support sysctls")
  void appliesSysctls(TestNamespace space) {
    assertThat(
            run(
                space,
                "{sysctls: [{name: kernel.shm_rmid_forced, value: '1'}]}",
                "{}",
                "cat /proc/sys/kernel/shm_rmid_forced"))
        .isEqualTo("1\n");
  }

  private static String run(TestNamespace space, String pod, String container, String script) {
    return space.run(
        """
        securityContext: %s
        containers:
        - name: main
          image: kontiki/kubia
          securityContext: %s
          command: [sh, -c, '%s']
        """
            .formatted(pod, container, script));
  }
}
