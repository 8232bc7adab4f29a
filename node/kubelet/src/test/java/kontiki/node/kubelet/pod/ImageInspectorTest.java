package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.HealthCheck;
import kontiki.orchestrator.objects.ImageInspection.Result;
import kontiki.orchestrator.objects.ImageInspection.User;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageInspectorTest {
  private final Path root;

  ImageInspectorTest(@TempDir Path directory) throws IOException {
    root = directory.resolve("image");
    Files.createDirectories(root.resolve("etc"));
  }

  private Result describe(String config, String... names) throws IOException {
    return ImageInspector.describe(Json.parseObject(config), root, List.of(names), Map.of());
  }

  @Test
  void readsVolumesAndAHealthCheckWithTheImagesShell() throws IOException {
    Result result =
        describe(
            """
            {"Volumes": {"/data": {}}, "Shell": ["bash", "-c"],
             "Healthcheck": {"Test": ["CMD-SHELL", "check"], "Interval": 5, "Retries": 2}}
            """);
    assertThat(result.volumes()).containsExactly("/data");
    assertThat(result.healthCheck())
        .isEqualTo(new HealthCheck(List.of("CMD", "bash", "-c", "check"), 5, 0, 0, 2));
    assertThat(describe("{\"Volumes\": null, \"Healthcheck\": 1}").healthCheck())
        .isEqualTo(HealthCheck.NONE);
  }

  @Test
  void reportsOnlyTheFirstValidEntryOfEachRequestedName() throws IOException {
    Files.writeString(
        root.resolve("etc/passwd"), "app\napp:x:-1:1\napp:x:70:71::/:sh\napp:x:0:0\nweb:x:5:5\n");
    Files.writeString(root.resolve("etc/group"), "staff:x:50:app\nweb:x:5:\n");
    assertThat(describe("{}", "app", "staff").accounts())
        .isEqualTo(new Accounts(Map.of("app", new User(70, 71)), Map.of("staff", 50L)));
  }

  @Test
  void followsNoLinkOutOfTheImage() throws IOException {
    Path outside = Files.writeString(root.resolveSibling("passwd"), "app:x:70:71\n");
    Files.createSymbolicLink(root.resolve("etc/passwd"), outside);
    assertThatThrownBy(() -> describe("{}", "app")).isInstanceOf(IOException.class);
  }

  @Test
  void findsTheProgramsThatCopyFilesInTheImagesPath() throws IOException {
    Path programs = Files.createDirectories(root.resolve("opt/bin"));
    for (String program : List.of("sh", "ls", "cp")) {
      Files.createSymbolicLink(programs.resolve(program), Path.of("/opt/bin/busybox"));
    }
    assertThat(describe("{}").canCopy()).isFalse();
    assertThat(describe("{\"Env\": [\"PATH=/absent:/opt/bin\"]}").canCopy()).isTrue();
  }
}
