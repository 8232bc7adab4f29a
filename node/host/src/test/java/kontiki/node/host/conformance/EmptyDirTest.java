package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for emptyDir volumes, on disk and in memory. */
@ExtendWith(OnCluster.class)
class EmptyDirTest {
  private static final String ROOT = "0";
  private static final String OTHER = "1001";

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0644,default)")
  void ofOthers0644OnDisk(Space space) {
    keepsAFile(space, OTHER, "0644", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0644,tmpfs)")
  void ofOthers0644InMemory(Space space) {
    keepsAFile(space, OTHER, "0644", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0666,default)")
  void ofOthers0666OnDisk(Space space) {
    keepsAFile(space, OTHER, "0666", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0666,tmpfs)")
  void ofOthers0666InMemory(Space space) {
    keepsAFile(space, OTHER, "0666", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0777,default)")
  void ofOthers0777OnDisk(Space space) {
    keepsAFile(space, OTHER, "0777", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (non-root,0777,tmpfs)")
  void ofOthers0777InMemory(Space space) {
    keepsAFile(space, OTHER, "0777", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0644,default)")
  void ofRoot0644OnDisk(Space space) {
    keepsAFile(space, ROOT, "0644", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0644,tmpfs)")
  void ofRoot0644InMemory(Space space) {
    keepsAFile(space, ROOT, "0644", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0666,default)")
  void ofRoot0666OnDisk(Space space) {
    keepsAFile(space, ROOT, "0666", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0666,tmpfs)")
  void ofRoot0666InMemory(Space space) {
    keepsAFile(space, ROOT, "0666", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0777,default)")
  void ofRoot0777OnDisk(Space space) {
    keepsAFile(space, ROOT, "0777", "{}");
  }

  @Test
  @DisplayName("EmptyDir volumes should support (root,0777,tmpfs)")
  void ofRoot0777InMemory(Space space) {
    keepsAFile(space, ROOT, "0777", "{medium: Memory}");
  }

  @Test
  @DisplayName("EmptyDir volumes volume on default medium should have the correct mode")
  void isOpenToAllOnDisk(Space space) {
    assertThat(script(space, ROOT, "{}", "stat -c %a /dir")).isEqualTo("777\n");
  }

  @Test
  @DisplayName("EmptyDir volumes volume on tmpfs should have the correct mode")
  void isOpenToAllInMemory(Space space) {
    assertThat(
            script(
                space,
                ROOT,
                "{medium: Memory}",
                "stat -c %a /dir; grep -c \"^tmpfs /dir \" /proc/mounts"))
        .isEqualTo("777\n1\n");
  }

  @Test
  @DisplayName("EmptyDir volumes pod should support shared volumes between containers")
  void isSharedByContainers(Space space) {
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
    var unused = space.awaitReady("main");
    assertThat(space.shell("main", "until cat /dir/file; do sleep 0.2; done 2>/dev/null"))
        .isEqualTo("hello\n");
  }

  private static void keepsAFile(Space space, String user, String mode, String directory) {
    String medium = directory.contains("Memory") ? "1" : "0";
    String made =
        "echo content > /dir/file; chmod %s /dir/file; cat /dir/file; stat -c \"%%a %%u\" /dir/file"
            .formatted(mode);
    assertThat(
            script(space, user, directory, made + "; grep -c \"^tmpfs /dir \" /proc/mounts; true"))
        .isEqualTo("content\n%s %s\n%s\n".formatted(mode.substring(1), user, medium));
  }

  private static String script(Space space, String user, String directory, String script) {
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
