package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for emptyDir volumes, on disk and in memory. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class EmptyDirTest {
  private static final String ROOT = "0";
  private static final String NON_ROOT = "1001";

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0644,default)")
  void nonRoot0644OnDisk(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0644", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0644,tmpfs)")
  void nonRoot0644InMemory(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0644", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0666,default)")
  void nonRoot0666OnDisk(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0666", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0666,tmpfs)")
  void nonRoot0666InMemory(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0666", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0777,default)")
  void nonRoot0777OnDisk(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0777", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0777,tmpfs)")
  void nonRoot0777InMemory(TestNamespace space) {
    assertStoresFile(space, NON_ROOT, "0777", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0644,default)")
  void root0644OnDisk(TestNamespace space) {
    assertStoresFile(space, ROOT, "0644", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0644,tmpfs)")
  void root0644InMemory(TestNamespace space) {
    assertStoresFile(space, ROOT, "0644", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0666,default)")
  void root0666OnDisk(TestNamespace space) {
    assertStoresFile(space, ROOT, "0666", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0666,tmpfs)")
  void root0666InMemory(TestNamespace space) {
    assertStoresFile(space, ROOT, "0666", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0777,default)")
  void root0777OnDisk(TestNamespace space) {
    assertStoresFile(space, ROOT, "0777", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0777,tmpfs)")
  void root0777InMemory(TestNamespace space) {
    assertStoresFile(space, ROOT, "0777", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes volume on default medium should have the correct mode")
  void isWorldWritableOnDisk(TestNamespace space) {
    assertThat(script(space, ROOT, "{}", "stat -c %a /dir")).isEqualTo("777\n");
  }

  @Test
  @DisplayName("EmptyDir volumes volume on tmpfs should have the correct mode")
  void isWorldWritableInMemory(TestNamespace space) {
    assertThat(
            script(
                space,
                ROOT,
                "{medium: Memory}",
                "stat -c %a /dir; grep -c \"^tmpfs /dir \" /proc/mounts"))
        .isEqualTo("1777\n1\n");
  }

  @Test
  @DisplayName("EmptyDir volumes pod should support shared volumes between containers")
  void isSharedByContainers(TestNamespace space) {
    space.pod(
        "main",
        """
        containers:
        - name: reader
          image: kontiki/kubia
          volumeMounts: [{name: dir, mountPath: /dir}]
        - name: writer
          image: kontiki/kubia
          command: [sh, -c, 'echo hello > /dir/file; exec sleep 600']
          volumeMounts: [{name: dir, mountPath: /dir}]
        volumes: [{name: dir, emptyDir: {}}]
        """);
    space.awaitReady("main");
    assertThat(space.shell("main", "until cat /dir/file; do sleep 0.2; done 2>/dev/null"))
        .isEqualTo("hello\n");
  }

  private static void assertStoresFile(
      TestNamespace space, String user, String mode, String directory) {
    String medium = directory.contains("Memory") ? "1" : "0";
    String made =
        "echo content > /dir/file; chmod %s /dir/file; cat /dir/file; stat -c \"%%a %%u\" /dir/file"
            .formatted(mode);
    assertThat(
            script(space, user, directory, made + "; grep -c \"^tmpfs /dir \" /proc/mounts; true"))
        .isEqualTo("content\n%s %s\n%s\n".formatted(mode.substring(1), user, medium));
  }

  private static String script(TestNamespace space, String user, String directory, String script) {
    return space.run(
        """
        securityContext: {runAsUser: %s}
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, '%s']
          volumeMounts: [{name: dir, mountPath: /dir}]
        volumes: [{name: dir, emptyDir: %s}]
        """
            .formatted(user, script, directory));
  }
}
