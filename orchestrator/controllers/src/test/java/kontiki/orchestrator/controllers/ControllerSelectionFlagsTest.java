package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ControllerSelectionFlagsTest {
  private static Set<String> disabled(String... flags) {
    return CommandLine.populateCommand(new ControllerSelectionFlags(), flags).disabled();
  }

  @Test
  void allRunByDefault() {
    assertThat(disabled()).isEmpty();
    assertThat(disabled("--controllers=*,bootstrapsigner,tokencleaner,-route")).isEmpty();
  }

  @Test
  void acceptsCurrentAndOldNames() {
    assertThat(
            disabled(
                "--controllers=*,-podgc,-persistentvolume-attach-detach-controller",
                "--allocate-node-cidrs=false"))
        .containsExactlyInAnyOrder("pod-garbage-collector", "attachdetach", "node-ipam");
  }

  @Test
  void firstEntryDecides() {
    assertThat(disabled("--controllers=job,-job,-cronjob,cronjob"))
        .contains("cronjob", "deployment")
        .doesNotContain("job");
  }

  @Test
  void refusesUnknownAndUnsupportedControllers() {
    assertThatThrownBy(() -> disabled("--controllers=*,-csrsignign"))
        .hasMessageContaining("\"-csrsignign\" is not in the list");
    assertThatThrownBy(() -> disabled("--controllers=*,service-lb-controller"))
        .hasMessageContaining("service-lb-controller is not implemented");
  }

  @Test
  void everyControllerCanBeDisabled() {
    assertThat(disabled("--controllers=")).containsAll(new ControllerSimulation(1).controllerNames);
  }
}
