package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for overriding an image's entry point and arguments. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ContainersTest {
  @Test
  @DisplayName("Containers should use the image defaults if command and args are blank")
  void usesImageDefaults(TestNamespace space) {
    assertThat(commandLine(space, "")).isEqualTo("/bin/sh /app/kubia ");
  }

  @Test
  @DisplayName(
      "Containers should be able to override the image's default arguments (container cmd)")
  void overridesArguments(TestNamespace space) {
    assertThat(commandLine(space, "args: [of, the pod]"))
        .isEqualTo("/bin/sh /app/kubia of the pod ");
  }

  @Test
  @DisplayName(
      "Containers should be able to override the image's default command (container entrypoint)")
  void overridesCommand(TestNamespace space) {
    assertThat(commandLine(space, "command: [sleep, '600']")).isEqualTo("sleep 600 ");
  }

  @Test
  @DisplayName("Containers should be able to override the image's default command and arguments")
  void overridesCommandAndArguments(TestNamespace space) {
    assertThat(commandLine(space, "command: [sleep]\n  args: ['600']")).isEqualTo("sleep 600 ");
  }

  /** Returns the command line of the container's first process. */
  private static String commandLine(TestNamespace space, String fields) {
    space.pod("main", "containers:\n- name: main\n  image: kontiki/kubia\n  " + fields);
    space.awaitReady("main");
    return space.shell("main", "tr '\\0' ' ' < /proc/1/cmdline");
  }
}
