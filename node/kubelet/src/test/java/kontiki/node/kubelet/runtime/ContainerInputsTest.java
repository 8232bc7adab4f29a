package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.Mount;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.pod.KubeletApiObjectCache;
import kontiki.node.kubelet.pod.PodCheckpointStore;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.volume.SubPathMounter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a container's environment variables, arguments and mounts. JSON uses single quotes here.
 */
class ContainerInputsTest {
  private static final String VOLUMES =
      """
      [{'name':'configMap','configMap':{}},{'name':'secret','secret':{}},
       {'name':'downwardAPI','downwardAPI':{}},{'name':'projected','projected':{}},
       {'name':'csi','csi':{'readOnly':true}},{'name':'emptyDir','emptyDir':{}}]
      """;

  @TempDir private Path directory;
  private final SteppingClock clock = new SteppingClock();
  private final ApiClient client = new ApiClient(new MemoryApi(clock, new Random(1)));
  private int attempt;

  private static <T> T json(String text, Class<T> type) {
    return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  private void configMap(String name, String data) {
    client
        .resource(ConfigMap.class)
        .inNamespace("default")
        .create(
            json("{'metadata':{'name':'%s'},'data':%s}".formatted(name, data), ConfigMap.class));
  }

  private static String repeat(int count, String item) {
    return IntStream.range(0, count).mapToObj(item::formatted).collect(Collectors.joining(","));
  }

  private ContainerConfig config(String container) throws IOException {
    Pod pod =
        json(
            """
            {'metadata':{'name':'p','namespace':'default','uid':'u','annotations':{'a':'x\\ty\\u001b\u00e9'}},
             'spec':{'resources':{'limits':{'cpu':'3'}},'volumes':%s,'containers':[{'name':'c','image':'i',%s}]}}
            """
                .formatted(VOLUMES, container),
            Pod.class);
    Informer<Service> services = Informer.of(client.resource(Service.class));
    while (!services.hasSynced()) {
      assertThat(services.poll()).isTrue();
    }
    Map<String, Path> volumes = new HashMap<>();
    for (Volume volume : pod.getSpec().getVolumes()) {
      volumes.put(volume.getName(), Files.createDirectories(directory.resolve(volume.getName())));
    }
    return new ContainerConfigBuilder(
            new PodPaths(directory, directory.resolve("logs")),
            new KubeletApiObjectCache(
                client,
                services,
                new PodCheckpointStore(directory.resolve("told"), new NoOpMounts()),
                clock),
            new SubPathMounter(new NoOpMounts()),
            new ContainerConfigBuilder.NodeInfo(directory, 1L << 30, false),
            directory)
        .build(
            pod,
            pod.getSpec().getContainers().getFirst(),
            new ContainerConfigBuilder.RunContext(
                new DownwardApiResolver(List.of("10.0.0.1"), List.of("10.0.0.2"), Map.of()),
                volumes,
                Image.newBuilder().setId("i").build(),
                attempt,
                null,
                () -> false),
            config -> config);
  }

  private List<String> variables(String container) throws IOException {
    return config(container).getEnvsList().stream()
        .map(each -> each.getKey() + "=" + each.getValue().toStringUtf8())
        .toList();
  }

  private void assertRejected(String container, String message) {
    assertThatThrownBy(() -> config(container))
        .isInstanceOf(ContainerConfigException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "$(A)-$(A), a-a",
    "$$(A), $(A)",
    "$$$(A), $a",
    "$(NONE), $(NONE)",
    "$(A, $(A",
    "$A$, $A$",
    "$(), $()",
    "$(NONE$(A)), $(NONE$(A))",
    "$(REF), $(A)",
    "$($$, $($"
  })
  void expandsReferencesOnce(String text, String expanded) throws IOException {
    assertThat(
            config(
                    "'env':[{'name':'REF','value':'$(A)'},{'name':'A','value':'a'}],'args':['"
                        + text
                        + "']")
                .getArgsList())
        .containsExactly(expanded);
  }

  @Test
  void laterSourcesWinAndOnlyLiteralValuesAreExpanded() throws IOException {
    configMap("one", "{'A':'1','B':'1','1.x':'$(A)'}");
    configMap("two", "{'B':'2'}");
    assertThat(
            variables(
                """
                'envFrom':[{'configMapRef':{'name':'one'}},{'configMapRef':{'name':'two'}},
                           {'prefix':'P_','configMapRef':{'name':'two'}},{'secretRef':{'name':'none','optional':true}}],
                'env':[{'name':'A','value':'$(A)$(B)'},
                       {'name':'B','valueFrom':{'configMapKeyRef':{'name':'two','key':'none','optional':true}}},
                       {'name':'CPU','valueFrom':{'resourceFieldRef':{'resource':'limits.cpu'}}},
                       {'name':'ALL','valueFrom':{'fieldRef':{'fieldPath':'metadata.annotations'}}}]
                """))
        .containsExactlyInAnyOrder(
            "A=12", "B=2", "1.x=$(A)", "P_B=2", "CPU=3", "ALL=a=\"x\\ty\\x1b\u00e9\"");
    assertRejected("'envFrom':[{'secretRef':{'name':'none'}}]", "secret \"none\" not found");
    assertRejected(
        "'env':[{'name':'A','valueFrom':{'configMapKeyRef':{'name':'two','key':'k'}}}]",
        "couldn't find key k in ConfigMap default/two");
  }

  @Test
  void limitsSizeOfExpandedInputs() throws IOException {
    configMap("large", "{'K':'" + "x".repeat(100_000) + "'}");
    String large = "'envFrom':[{'configMapRef':{'name':'large'}}],";
    assertRejected(
        "'env':[{'name':'V','value':'x'}," + repeat(40, "{'name':'V','value':'$(V)$(V)'}") + "]",
        "than 2 MiB");
    assertRejected(
        "'envFrom':[" + repeat(30, "{'prefix':'P%d','configMapRef':{'name':'large'}}") + "]",
        "larger than 2 MiB");
    assertRejected(
        "'envFrom':[" + repeat(5000, "{'configMapRef':{'name':'large'}}") + "]",
        "more than 16 MiB");
    assertRejected(large + "'args':[" + repeat(5000, "'$(K)'") + "]", "larger than 2 MiB");
    assertRejected(large + "'command':['" + "$(K)".repeat(50_000) + "']", "more than 2 MiB");
    assertRejected(
        large + "'volumeMounts':[{'name':'emptyDir','mountPath':'/a','subPathExpr':'$(K)'}]",
        "at most 4096");
    assertRejected(
        "'volumeMounts':["
            + repeat(401, "{'name':'emptyDir','mountPath':'/%d','subPath':'a'}")
            + "]",
        "at most 400");
    assertThat(
            variables(
                "'envFrom':["
                    + repeat(15, "{'prefix':'P%d','configMapRef':{'name':'large'}}")
                    + "]"))
        .hasSize(15);
  }

  @Test
  void limitsSizeOfServiceLinks() {
    String ports =
        IntStream.range(1, 15_000)
            .mapToObj("{'port':%d}"::formatted)
            .collect(Collectors.joining(","));
    client
        .resource(Service.class)
        .inNamespace("default")
        .create(
            json(
                "{'metadata':{'name':'%s'},'spec':{'clusterIP':'10.96.0.5','ports':[%s]}}"
                    .formatted("s".repeat(60), ports),
                Service.class));
    assertRejected("'env':[]", "enableServiceLinks");
  }

  @Test
  void clampsHugeExponent() throws IOException {
    assertThat(
            variables(
                "'resources':{'limits':{'ephemeral-storage':'1e999999999'}},'env':[{'name':'M','valueFrom':{'resourceFieldRef':{'resource':'limits.ephemeral-storage'}}}]"))
        .containsExactly("M=" + Long.MAX_VALUE);
  }

  @ParameterizedTest
  @CsvSource({
    "configMap,true",
    "secret,true",
    "downwardAPI,true",
    "projected,true",
    "csi,true",
    "emptyDir,false"
  })
  void kubeletManagedVolumesAreAlwaysReadOnly(String volume, boolean readOnly) throws IOException {
    String mounts =
        "'volumeMounts':[{'name':'%s','mountPath':'/a','readOnly':false},{'name':'%<s','mountPath':'/b','subPath':'x'}]";
    assertThat(config(mounts.formatted(volume)).getMountsList().subList(0, 2))
        .extracting(Mount::getReadonly)
        .containsOnly(readOnly);
  }

  @Test
  void createsMountPointsInsideReadOnlyVolumes() throws IOException {
    config(
        """
        'volumeMounts':[{'name':'configMap','mountPath':'/etc/'},{'name':'emptyDir','mountPath':'/etc/app/cache'},
          {'name':'emptyDir','mountPath':'/etc/app/cache/inner'},{'name':'secret','mountPath':'/run/secrets'},
          {'name':'projected','mountPath':'/var/run/secrets/token'}]
        """);
    assertThat(directory.resolve("configMap/app/cache")).isEmptyDirectory();
    assertThat(directory.resolve("configMap/hosts")).isRegularFile();
    assertThat(directory.resolve("configMap/resolv.conf")).isRegularFile();
    assertThat(directory.resolve("secret/token")).isDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "$(NONE), missing value for NONE", "a/$(EMPTY), missing value for EMPTY",
    "a/$(UP), must be a relative path", "/$(NAME), must be a relative path"
  })
  void subPathExprMustStayInsideVolume(String expression, String message) throws IOException {
    String container =
        """
        'env':[{'name':'EMPTY'},{'name':'UP','value':'..'},{'name':'NAME','value':'a..'}],
        'volumeMounts':[{'name':'emptyDir','mountPath':'/a','subPathExpr':'%s'}]
        """;
    assertRejected(container.replace("%s", expression), message);
    assertThat(directory.resolve("emptyDir")).isEmptyDirectory();
    config(container.replace("%s", "$(NAME)/b"));
    assertThat(directory.resolve("emptyDir/a../b")).isDirectory();
  }

  @Test
  void deletesFilesOfOldContainerInstances() throws IOException {
    for (attempt = 0; attempt < 4; attempt++) {
      config("'env':[]");
    }
    assertThat(directory.resolve("pods/u/containers/c").toFile().list())
        .containsExactlyInAnyOrder("termination-1", "termination-2", "termination-3");
  }

  @Test
  void hostAliasCannotInjectLine() {
    Pod pod =
        json(
            "{'spec':{'hostNetwork':true,'hostAliases':[{'ip':'10.0.0.1','hostnames':['a\\n"
                + "10.0.0.2 b']}]}}",
            Pod.class);
    assertThatThrownBy(() -> HostsFile.of(pod, List.of(), "", "cluster.local", "192.0.2.1"))
        .hasMessageContaining("hostAliases");
  }

  @Test
  void dnsOptionCannotInjectLine() {
    Pod pod =
        json(
            "{'spec':{'dnsPolicy':'None','dnsConfig':{'options':[{'name':'rotate','value':''},{'name':'ndots','value':'1\\nnameserver"
                + " 10.0.0.2'}]}}}",
            Pod.class);
    var kubelet =
        new KubeletConfig(
            "n1",
            List.of("10.0.0.1"),
            directory,
            directory,
            0,
            List.of(),
            "cluster.local",
            "pause",
            "/",
            KubeletSettings.DEFAULT);
    PodDnsSettings settings = PodDnsSettings.of(pod, kubelet, DNSConfig::getDefaultInstance);
    assertThat(settings.config().getOptionsList()).containsExactly("rotate");
    assertThat(settings.warnings()).singleElement().asString().contains("dnsConfig");
  }
}
