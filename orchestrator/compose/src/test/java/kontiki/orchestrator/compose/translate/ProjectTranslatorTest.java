package kontiki.orchestrator.compose.translate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.load.KeySchema;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectTranslatorTest {
  private final TestProject project;
  private final Diagnostics diagnostics = new Diagnostics();

  ProjectTranslatorTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  private ServicePlan web(String keys, String... rest) throws IOException {
    project.web(keys, rest);
    return translate(LiveState.NONE).getFirst();
  }

  private List<ServicePlan> translate(LiveState live) {
    return ProjectTranslator.translate(
        project.load(),
        new ProjectTranslator.Options(BindMounts.COPY, "1Gi", Map.of(), live, false),
        diagnostics);
  }

  /** Returns the objects as JSON without quotes. */
  private static String text(ServicePlan plan) {
    return Json.writeText(
            JsonArray.copyOf(plan.objects().stream().map(ProjectObject::json).toList()))
        .replace("\"", "");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/translations.txt", delimiter = '|')
  void translates(String keys, String expected) throws IOException {
    assertThat(
            text(
                web(
                    keys,
                    "volumes: {my_data: {}}",
                    "networks: {back: {internal: true}}",
                    "configs: {site: {content: text}}")))
        .contains(expected);
    assertThat(diagnostics.errors()).isEmpty();
  }

  @Test
  void servicesThatCanShareFilesGetOneSeLinuxLevel() throws IOException {
    project.web(
        "volumes: ['data:/data']",
        "  shared: {image: app, volumes: ['/srv/shared:/data:z']}",
        "  private: {image: app, volumes: ['/srv/private:/data:Z']}",
        "  plain: {image: app, volumes: ['/srv/plain:/data']}",
        "volumes: {data: {}}");
    assertThat(translate(LiveState.NONE)).noneMatch(plan -> text(plan).contains("seLinux"));

    var options =
        new ProjectTranslator.Options(BindMounts.HOST, "1Gi", Map.of(), LiveState.NONE, true);
    Map<String, Object> levels = new HashMap<>();
    for (ServicePlan plan : ProjectTranslator.translate(project.load(), options, diagnostics)) {
      levels.put(
          plan.name(),
          plan.workload()
              .json()
              .at("spec", "template", "spec", "securityContext", "seLinuxOptions", "level"));
    }
    assertThat(levels.get("web"))
        .isNotNull()
        .isEqualTo(levels.get("shared"))
        .isNotEqualTo(levels.get("private"));
    assertThat(levels).containsEntry("plain", null);
    assertThat(String.join("\n", diagnostics.warnings()))
        .contains(
            "container_file_t:s0 /srv/shared",
            "container_file_t:" + levels.get("private") + " /srv/private");
  }

  @Test
  void everyTranslatedServiceKeyHasACase() throws IOException {
    String cases = Files.readString(Path.of("src/test/resources/translations.txt"));
    Set<String> testedElsewhere =
        Set.of(
            "image",
            "build",
            "extends",
            "profiles",
            "env_file",
            "label_file",
            "depends_on",
            "links",
            "secrets");
    KeySchema.ROOT
        .child("services")
        .flatMap(services -> services.child("*"))
        .orElseThrow()
        .children()
        .forEach((key, schema) -> {
          if (schema.support() == KeySchema.Support.TRANSLATE && !testedElsewhere.contains(key)) {
            assertThat(cases).containsPattern("\\b" + key + ": ");
          }
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ports: ['[::1]:80:80']",
        "ports: ['192.0.2.1:80:80']",
        "ports: [80], networks: [back]",
        "ports: ['127.0.0.1:80:80'], networks: [back]",
        "ports: [80], networks: [local]",
        "ports: [80], network_mode: none"
      })
  void aRestrictedPortIsNeverPublic(String keys) throws IOException {
    ServicePlan plan =
        web(
            keys,
            "networks:",
            "  back: {internal: true}",
            "  local: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 192.0.2.1}}");
    assertThat(text(plan))
        .contains("NetworkPolicy")
        .doesNotContain("LoadBalancer", "hostPort", "{ports:[{protocol", "from:[]");
    assertThat(diagnostics.warnings())
        .anyMatch(warning -> warning.startsWith("compose.yaml:3: ports: not published"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tmpfs: '/t:size=1m,nr_inodes=5'                            | tmpfs.nr_inodes
          networks: [secret]                                         | driver_opts.encrypted
          networks: [apart] | driver_opts.com.docker.network.bridge.enable_icc
          """)
  void restrictionThatCannotBeEnforcedNeedsSkipping(String keys, String name) throws IOException {
    web(
        keys,
        "networks:",
        "  secret: {driver_opts: {encrypted: '', com.docker.network.driver.mtu: 1400}}",
        "  apart: {driver_opts: {com.docker.network.bridge.enable_icc: 'false'}}");
    assertThat(diagnostics.restrictions()).containsOnlyKeys(name);
  }

  @Test
  void tmpfsCanBeReadOnly() throws IOException {
    assertThat(text(web("tmpfs: '/t:ro,nosuid,mode=1777'"))).contains("mountPath:/t,readOnly:true");
    assertThat(diagnostics.restrictions()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user: postgres",
        "volumes_from: [db]",
        "devices: [nvidia.com/gpu=all]",
        "network_mode: 'service:db'",
        "security_opt: [seccomp=own.json]",
        "ports: ['80:1', '80:2']",
        "ports: ['127.0.0.1:80:1', '127.0.0.1:81:1']",
        "ports: ['10000-11000:10000-11000/udp']",
        "deploy: {mode: global-job}"
      })
  void refuses(String keys) throws IOException {
    web(keys);
    assertThat(diagnostics.errors())
        .singleElement()
        .asString()
        .matches("compose.yaml:3: \\w+: not supported: .*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sysctls: [kernel.msgmax=1]",
        "environment: ['ID={{.Task.Slot}}']",
        "environment: ['ID={{index .Service.Labels \"a\"}}']",
        "environment: ['URL=http://shop_web_1:80']",
        "command: ping tasks.web",
        "container_name: my..web",
        "healthcheck: {retries: 1}",
        "networks: {default: {ipv4_address: 192.0.2.1}}",
        "deploy: {mode: global}, volumes: [/cache]"
      })
  void warns(String keys) throws IOException {
    web("restart: always, " + keys);
    assertThat(diagnostics.warnings()).singleElement().asString().startsWith("compose.yaml:3: ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          scale: 1                                                     | 0
          restart: no                                                  | 0
          restart: on-failure, deploy: {mode: global}                  | 0
          restart: "on-failure:3", deploy: {mode: global}              | 1
          sysctls: [net.ipv4.ip_forward=1], expose: [1-20000]          | 0
          deploy: {resources: {limits: {cpus: 1}}}                     | 0
          restart: unless-stopped                                      | 0
          container_name: My_Web, hostname: a.example                  | 0
          command: ping shop-web-1                                     | 0
          deploy: {mode: replicated-job}                               | 0
          deploy: {update_config: {order: start-first}}                | 0
          restart: always, sysctls: [net.ipv4.tcp_syncookies=0]        | 0
          restart: always, environment: ["A={{.Title}} shop-cart-1"]   | 0
          """)
  void warnsOnlyIfDockerWouldDiffer(String keys, int warnings) throws IOException {
    web(keys);
    assertThat(diagnostics.warnings()).hasSize(warnings);
  }

  @Test
  void refusesAVolumeForEachTask() throws IOException {
    web("scale: 2, volumes: ['data:/data']", "volumes: {data: {name: 'data-{{.Task.Slot}}'}}");
    assertThat(diagnostics.errors()).singleElement().asString().contains("would share one volume");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          network_mode: host                                  | sysctls
          sysctls: [net.ipv4.ip_unprivileged_port_start=80]   | port_start,value:0
          ulimits: {nofile: 65536, core: -1}                  | SYS_RESOURCE
          ulimits: {memlock: -1}, cap_add: [SYS_RESOURCE]     | drop
          scale: 2, ports: [80]                               | externalTrafficPolicy
          """)
  void omitsADefault(String keys, String unexpected) throws IOException {
    assertThat(text(web(keys))).doesNotContain(unexpected);
  }

  @Test
  void servicesThatAreLinkedByVolumesRunOnOneNode() throws IOException {
    project.web(
        "volumes: ['c:/c', 'shared:/shared']",
        "  db: {image: a, volumes: ['a:/a']}",
        "  other: {image: a, volumes: ['d:/d', 'shared:/shared']}",
        "  one: {image: a, profiles: [backup], volumes: ['a:/a', 'b:/b']}",
        "  two: {image: a, profiles: [backup], volumes: ['b:/b', 'c:/c']}",
        "volumes: {a: {}, b: {}, c: {}, d: {}, shared: {external: true}}");
    List<ServicePlan> plans = translate(LiveState.NONE);
    assertThat(plans.subList(0, 2))
        .allSatisfy(plan -> {
          assertThat(plan.startup().volumeGroup()).containsExactly("a", "b", "c");
          assertThat(text(plan)).contains("podAffinity", "volume-group:a},annotations");
        });
    assertThat(text(plans.getLast())).doesNotContain("volume-group");
  }

  @Test
  void aProjectNameMayEndWithAnUnderscore() throws IOException {
    project.write("compose.yaml", "name: shop_\nservices: {web: {image: app}}");
    assertThat(text(translate(LiveState.NONE).getFirst()))
        .contains("namespace:shop--x,labels:{compose.kontiki.io/project:shop_.x,");
    assertThat(ObjectNames.selector("shop_", List.of())).endsWith("=shop_.x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ports: ['127.0.0.1:80:80']",
        "ports: ['127.0.0.1::80']",
        "ports: [{target: 80, host_ip: 127.0.0.1, mode: host}]",
        "ports: ['80:80'], networks: [local]"
      })
  void aLoopbackPortIsOnlyOnLoopback(String keys) throws IOException {
    String local = "{driver_opts: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.1}}";
    assertThat(text(web(keys, "networks: {local: " + local + "}")))
        .containsPattern("hostPort:(80|6\\d{4}),protocol:TCP,hostIP:127.0.0.1")
        .contains("NetworkPolicy", "loopback-ports:true")
        .doesNotContain("LoadBalancer", "{ports:[{protocol", "from:[]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stop_signal: SIGNONE",
        "ulimits: {files: 1}",
        "ulimits: {nofile: many}",
        "ulimits: {nofile: {soft: -1, hard: 5}}"
      })
  void rejectsAnInvalidValue(String keys) {
    assertThatThrownBy(() -> web(keys)).hasMessageStartingWith("compose.yaml:3: ");
  }

  @Test
  void limitsTheCopiesOfASecret() throws IOException {
    project.write("key", "x".repeat(900_000));
    String services =
        IntStream.range(0, 400)
            .mapToObj(i -> "  s" + i + ": {image: a, secrets: [key]}")
            .collect(Collectors.joining("\n"));
    assertThatThrownBy(() -> web("", services, "secrets: {key: {file: key}}"))
        .hasMessageContaining("16 MiB");
  }

  @Test
  void refusesVolumesThatWouldShareAPvc() throws IOException {
    web("volumes: ['a_b:/one', 'a-b:/two']", "volumes: {a_b: {}, a-b: {}}");
    assertThat(diagnostics.errors()).singleElement().asString().contains("same object name");
  }

  @Test
  void otherServicesCanAddAnAliasAndMakeAJob() throws IOException {
    assertThat(
            web(
                    "",
                    "  app: {image: app, links: ['web:www'], depends_on: {web: {condition:"
                        + " service_completed_successfully}}}")
                .objects())
        .extracting(ProjectObject::id)
        .contains("Service www", "Job web");
  }

  @Test
  void copiesOnlySmallFilesInTheProject(@TempDir Path outside) throws IOException {
    project.write("site/css/main.css", "abc");
    assertThat(text(web("volumes: ['./site:/site']")))
        .contains("data:{file-0:YWJj}", "path:css/main.css", "mountPath:/site,readOnly:true");
    Files.createSymbolicLink(
        project.directory().resolve("site/link"), Files.createFile(outside.resolve("file")));
    assertThatThrownBy(() -> web("volumes: ['./site:/site']"))
        .hasMessageContaining("not a regular file in the project");
    project.write("site/big", "x".repeat(1 << 20));
    assertThatThrownBy(() -> web("volumes: ['./site:/site']"))
        .hasMessageContaining("more than 1 MiB");
  }
}
