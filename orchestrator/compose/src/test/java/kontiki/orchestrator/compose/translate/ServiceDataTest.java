package kontiki.orchestrator.compose.translate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.HealthCheck;
import kontiki.orchestrator.objects.ImageInspection.Result;
import kontiki.orchestrator.objects.ImageInspection.User;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an image's configuration and a service's bind mounts add to its translation. */
class ServiceDataTest {
  private final TestProject project;
  private final Diagnostics diagnostics = new Diagnostics();
  private ClusterFacts facts = new ClusterFacts(image(true), Map.of(), Set.of());

  ServiceDataTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  private static Result image(boolean canCopy) {
    return new Result(
        List.of("/var/lib/db/", "/sys/fs/cgroup"),
        new HealthCheck(List.of("CMD", "check"), 5_000_000_000L, 0, 0, 7),
        new Accounts(Map.of("app", new User(70, 71)), Map.of("staff", 50L)),
        canCopy,
        Map.of());
  }

  private List<ServicePlan> translate(BindMounts mode, String keys, String... rest)
      throws IOException {
    return ProjectTranslator.translate(
        facts.addTo(project.web("restart: always, " + keys, rest).load(), "web"),
        new ProjectTranslator.Options(mode, "1Gi", Map.of(), LiveState.NONE, false),
        diagnostics);
  }

  private ServicePlan web(String keys) throws IOException {
    return translate(BindMounts.COPY, keys, "volumes: {data: {}}").getFirst();
  }

  private static String podSpec(ServicePlan plan) {
    return Json.writeText(plan.workload().json().at("spec", "template", "spec")).replace("\"", "");
  }

  private static List<String> pvcAnnotations(ServicePlan plan, String key) {
    return plan.supporting().stream()
        .map(object -> object.text("metadata", "annotations", key))
        .filter(value -> !value.isEmpty())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          scale: 1                                      | /var/lib/db        | 0
          volumes: [/cache]                             | /cache /var/lib/db | 0
          volumes: ['data:/var/lib']                    | /var/lib/db        | 0
          volumes: ['data:/var/lib/db']                 | ''                 | 0
          tmpfs: /var/lib/db                            | ''                 | 0
          scale: 2                                      | /var/lib/db /var/lib/db | 0
          deploy: {mode: global}                        | ''                 | 1
          deploy: {replicas: 2, update_config: {delay: 1s}} | ''             | 1
          deploy: {update_config: {order: start-first}} | ''                 | 1
          """)
  void eachReplicaHasAPvcForEachAnonymousVolume(String keys, String paths, int warnings)
      throws IOException {
    assertThat(String.join(" ", pvcAnnotations(web(keys), AnonymousVolumes.PATH_ANNOTATION)))
        .isEqualTo(paths);
    assertThat(diagnostics.warnings()).hasSize(warnings);
  }

  @Test
  void theFirstReplicaKeepsItsPvcInAStatefulSet() throws IOException {
    String first = web("scale: 1").supporting().getFirst().name();
    ServicePlan several = web("scale: 2, hostname: www");
    JsonObject template = several.workload().objects("spec", "volumeClaimTemplates").getFirst();
    String prefix = template.stringOrEmpty("metadata", "name") + "-web-";

    assertThat(several.workload().kind()).isEqualTo(ObjectKind.STATEFUL_SET);
    assertThat(first).isEqualTo(prefix + 0);
    assertThat(several.supporting()).extracting(ProjectObject::name).contains(first, prefix + 1);
    assertThat(podSpec(several)).contains("hostnameOverride:www").doesNotContain("claimName");
  }

  @Test
  void onlyANewGenerationChangesThePvc() throws IOException {
    String pvc = web("scale: 1").supporting().getFirst().name();
    assertThat(podSpec(web("volumes: [/var/lib/db], command: other"))).contains("claimName:" + pvc);
    facts = new ClusterFacts(image(true), Map.of("/var/lib/db", 2), Set.of());
    assertThat(podSpec(web("scale: 1"))).contains("claimName:db-").doesNotContain(pvc);
  }

  @Test
  void anImageWithoutAShellFillsItsVolumesToo() throws IOException {
    assertThat(podSpec(web("scale: 1"))).contains("name:copy-image-files,image:app");
    facts = new ClusterFacts(image(false), Map.of(), Set.of());
    assertThat(podSpec(web("scale: 1")))
        .contains("image:kontiki/kubia", "reference:app", "/.kontiki-image/var/lib/db,");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          scale: 1                        | [check]},periodSeconds:5,timeoutSeconds:30,failureThreshold:7
          healthcheck: {interval: 2s}     | [check]},periodSeconds:2,timeoutSeconds:30,failureThreshold:7
          healthcheck: {test: [CMD, own]} | [own]},periodSeconds:5
          user: app                       | {runAsUser:70,runAsGroup:71}
          user: 'app:staff'               | {runAsUser:70,runAsGroup:50}
          user: '5:staff'                 | {runAsUser:5,runAsGroup:50}
          group_add: [staff]              | supplementalGroups:[50]
          """)
  void theImageCompletesTheKeys(String keys, String expected) throws IOException {
    assertThat(podSpec(web(keys))).contains(expected);
    assertThat(diagnostics.errors()).isEmpty();
    assertThat(diagnostics.warnings()).isEmpty();
  }

  @Test
  void aServiceCanDisableTheImagesHealthCheck() throws IOException {
    assertThat(
            podSpec(web("healthcheck: {disable: true}"))
                + podSpec(web("healthcheck: {test: [NONE]}")))
        .doesNotContain("readinessProbe");
  }

  @Test
  void refusesANameThatTheImageLacks() throws IOException {
    web("user: staff");
    assertThat(diagnostics.errors()).singleElement().asString().contains("does not define");
  }

  @Test
  void allPodsThatMountAWrittenPathListItsPvc() throws IOException {
    String[] others = {
      "  reader: {image: a, volumes: ['/srv/db/dumps:/a:ro']}",
      "  config: {image: a, volumes: ['/srv/dbx:/a:ro', '/var/run/docker.sock:/b']}",
      "  agent: {image: a, volumes: ['/srv/agent:/a'], deploy: {mode: global}}"
    };
    String keys = "volumes: ['/srv/db:/a', '/srv/db/wal:/b']";
    List<ServicePlan> plans = translate(BindMounts.HOST, keys, others);

    assertThat(plans)
        .filteredOn(plan -> podSpec(plan).contains("mountPath:/.bind.db-"))
        .extracting(ServicePlan::name)
        .containsExactlyInAnyOrder("web", "reader");
    assertThat(
            plans.stream().flatMap(plan -> pvcAnnotations(plan, BackupCoverage.HOST_PATH).stream()))
        .containsOnly("/srv/db");
    assertThat(plans)
        .filteredOn(plan -> !BackupCoverage.directVolumes("Any", plan.workload().json()).isEmpty())
        .extracting(ServicePlan::name)
        .containsExactly("agent");
    assertThat(translate(BindMounts.SHARED, keys, others))
        .noneMatch(plan -> podSpec(plan).contains("claimName:bind."));
  }

  @Test
  void aVolumeThatBindsADirectoryIsABindMountThatGetsTheImagesFiles() throws IOException {
    String volume =
        "volumes: {data: {driver: local, driver_opts: {type: none, o: '%s', device: ./db}}}";
    String keys = "volumes: ['data:/var/lib/db']";
    ServicePlan plan = translate(BindMounts.HOST, keys, volume.formatted("bind")).getFirst();
    assertThat(diagnostics.errors()).isEmpty();
    assertThat(pvcAnnotations(plan, BackupCoverage.HOST_PATH))
        .containsExactly(project.directory().resolve("db").toString());
    assertThat(podSpec(plan)).contains("copy-image-files").doesNotContain("claimName:data");

    translate(BindMounts.HOST, keys, volume.formatted("bind,noexec"));
    assertThat(diagnostics.errors()).singleElement().asString().contains("driver_opts");
  }

  @Test
  void filesThatWereWrittenOnANodeDoNotBecomeACopy() throws IOException {
    project.write("db/table", "row");
    assertThat(podSpec(web("volumes: ['./db:/db']"))).doesNotContain("hostPath", "bind.");
    facts = new ClusterFacts(null, Map.of(), Set.of(project.directory().resolve("db").toString()));
    assertThat(podSpec(web("volumes: ['./db:/db']"))).contains("hostPath", "claimName:bind.db-");
  }
}
