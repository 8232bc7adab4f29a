package kontiki.orchestrator.objects.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingCheckerTest {
  private static List<String> annotation(String kind, String key, String value) {
    return SettingChecker.check(kind, Map.of(key, value), Map.of(), JsonObject::new);
  }

  private static List<String> configMap(String name, String key, String value, boolean hasPods) {
    return SettingChecker.checkConfigMap(
        JsonObject.of("metadata", JsonObject.of("name", name), "data", JsonObject.of(key, value)),
        hasPods);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Namespace | kontiki.io/namespace-limits | warn | Warn
          IngressClass | kontiki.io/serve | true | yes
          Service | kontiki.io/allowed-namespaces | a, * | a b
          Node | kontiki.io/external-ip-namespaces | a,b | *
          Service | kontiki.io/share-address-with-namespaces | a | a;b
          Pod | backup.kontiki.io/max-pause | 0s | 11m
          Pod | pre.hook.backup.velero.io/timeout | 10m | 30
          Pod | post.hook.backup.velero.io/command | ["sh", "-c"] | ["sh", 1]
          Pod | hook.backup.velero.io/command | /bin/sync | sync -f /data
          Pod | pre.hook.backup.velero.io/on-error | Continue | continue
          Secret | federation.kontiki.io/keep | true | True
          StorageClass | storageclass.kubernetes.io/is-default-class | false | 1
          Service | service.kubernetes.io/topology-mode | auto | on
          ServiceAccount | kubernetes.io/enforce-mountable-secrets | True | yes
          """)
  void reportsWrongValuesAndMisspelledKeys(String kind, String key, String valid, String invalid) {
    assertThat(annotation(kind, key, valid)).isEmpty();
    assertThat(annotation(kind, key, invalid)).singleElement().asString().contains(key, "must be");
    for (String typo : List.of(key + "s", key.replace(".io/", ".oi/"))) {
      assertThat(annotation(kind, typo, valid))
          .containsExactly(
              "the annotation " + typo + " has no effect: it is probably meant to be " + key);
    }
    assertThat(SettingChecker.check(kind, Map.of(), Map.of(key, valid), JsonObject::new))
        .containsExactly("the label " + key + " has no effect: make it an annotation");
  }

  @Test
  void leavesTheKeysOfOtherProgramsAlone() {
    assertThat(annotation("Pod", "example.org/serve", "x")).isEmpty();
    assertThat(annotation("Pod", "notkontiki.io/other", "x")).isEmpty();
    assertThat(annotation("Pod", "service.kubernetes.io/topology-mode", "x")).isEmpty();
    assertThat(annotation("Namespace", "pod-security.kubernetes.io/warn-version", "x")).isEmpty();
    assertThat(annotation("Pod", "kontiki.io/other", "x").toString()).contains("is unknown");
    assertThat(annotation("Deployment", "backup.kontiki.io/max-pause", "1s").toString())
        .contains("set it on the Pod");
    assertThat(annotation("ReplicaSet", "backup.kontiki.io/max-pause", "1s")).isEmpty();
  }

  @Test
  void checksWhatDependsOnTheRestOfTheObject() {
    JsonObject object =
        Json.parseObject(
            """
            {"spec": {"hard": {"kontiki.io/object-memory": 1, "kontiki.io/memory": 1, "pods": 1}},
             "status": {"conditions": [{"type": "kontiki.io/AddressFromPool"}]}}
            """);
    assertThat(SettingChecker.check("ResourceQuota", Map.of(), Map.of(), () -> object))
        .singleElement()
        .asString()
        .startsWith("the quota kontiki.io/memory has no effect");
    String key = "metallb.io/loadBalancerIPs";
    assertThat(SettingChecker.check("Service", Map.of(key, "x"), Map.of(), () -> object))
        .hasSize(1);
    assertThat(annotation("Service", key, "x")).as("a Service of MetalLB").isEmpty();
  }

  @Test
  void boundsAndCleansWhatATenantWrote() {
    Map<String, String> many = new TreeMap<>();
    for (int i = 0; i < 100; i++) {
      many.put("kontiki.io/" + i, "");
    }
    assertThat(SettingChecker.check("Pod", many, many, JsonObject::new)).hasSize(10);
    assertThat(annotation("Pod", "problems.kontiki.io/kubelet", "forged")).isEmpty();
    assertThat(annotation("Node", "problems.kontiki.io/kubelet", "a\u001b\n" + "b".repeat(999)))
        .containsExactly("kubelet: a?", "kubelet: " + "b".repeat(388) + "...");
  }

  @Test
  void convertsALargeObjectOnlyOnce() {
    Map<String, String> many = new TreeMap<>();
    for (int i = 0; i < 5000; i++) {
      many.put("metallb.io/" + i, "");
    }
    Iterator<JsonObject> onlyOne = List.of(new JsonObject()).iterator();
    assertThat(SettingChecker.check("Service", many, Map.of(), onlyOne::next)).isEmpty();
  }

  /** A semicolon stands for a line break. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          kube-dns | stubdomains | {} | the key stubdomains has no effect
          kube-dns | stubDomains | {"a": ["server"]} | 'server' is not an IP address
          kube-dns | stubDomains | {"a": "1.2.3.4"} | must be a JSON list
          kube-dns | stubDomains | {"a..b": []} | 'a..b' is not a DNS name
          kube-dns | stubDomains | {"svc.cluster.local": []} | never forwarded
          kube-dns | upstreamNameservers | 8.8.8.8 | upstreamNameservers cannot be parsed
          kube-dns | rewrites | [] | must be a JSON object
          kube-dns | rewrites | {"a": "*.b"} | cannot be a wildcard
          kube-dns | rewrites | {"a": "10.0.0.300"} | '10.0.0.300' is not a DNS name
          kube-dns | rewrites | {"a": "b", "a": "c"} | listed twice
          kube-dns | rewrites | {"a": "b", "A.": "c"} | an earlier entry
          kubeadm-config | pod-network | vxlna | must be routes or vxlan
          kubeadm-config | pod_network | vxlan | meant to be pod-network
          coredns-custom | a.overide | errors | end it with .server or .override
          coredns-custom | a.override | errors; log | a.override, line 2: log does not apply
          coredns-custom | a.override | cache 600 | up to 30 seconds
          coredns-custom | a.override | rewrite type A AAAA | only 'rewrite name
          coredns-custom | a.override | rewrite name regex ( a | missing closing )
          coredns-custom | a.override | rewrite name regex ((a{1000}){1000}){1000} a | rewrite does not apply
          coredns-custom | a.override | rewrite name regex (a) {2}.b | has no group {2}
          coredns-custom | a.override | hosts { 192.0.2.1 a } | fallthrough is assumed
          coredns-custom | a.override | forward . 192.0.2.1 { policy random } | policy does not apply
          coredns-custom | a.override | forward . 192.0.2.1 { except a } | forward does not apply
          coredns-custom | a.override | forward . 127.0.0.1 | no other DNS server
          coredns-custom | a.override | template IN A a { answer "{{ .Name }} IN A 10.0.0.{{ .Group.a }}" } | an answer must be like
          coredns-custom | a.override | template IN A a { answer "a. IN A ::1" } | the other IP family
          coredns-custom | a.server | a {; hosts { | line 2 lacks its }
          coredns-custom | a.server | forward . 192.0.2.1 | plugins alone go in *.override
          coredns-custom | a.server | a:54 { errors } | port 53
          coredns-custom | a.server | .:53 { errors } | in a key *.override
          coredns-custom | a.server | a { errors }; a. { errors } | an earlier entry
          coredns-custom | a.server | a { hosts { 192.0.2.1 b } } | b does not apply: it is outside
          coredns-custom | a.server | a { hosts /etc/hosts } | the file /etc/hosts does not apply
          coredns-custom | a.server | a { forward b 192.0.2.1 } | outside the zones
          coredns-custom | a.server | a { view x; log } | it restricts access
          """)
  void namesTheEntryOfAConfigMap(String name, String key, String value, String problem) {
    assertThat(configMap(name, key, value.replace(';', '\n'), false))
        .singleElement()
        .asString()
        .contains(problem);
  }

  @Test
  void limitsTheRulesThatAQueryTries() {
    String rules = "rewrite name a b\n".repeat(CoreDnsCustomParser.MAX_RULES + 1);
    assertThat(configMap("coredns-custom", "a.override", rules, false))
        .containsExactly(
            "in a.override, line 1001: rewrite does not apply: there are more than 1000 rules");
  }

  @Test
  void podsThatServeDnsReadTheirOwnSettings() {
    assertThat(configMap("coredns-custom", "a.override", "log", true)).isEmpty();
    assertThat(configMap("kube-dns", "rewrites", "{}", false)).isEmpty();
    assertThat(configMap("kube-dns", "rewrites", "{}", true).toString()).contains("no effect");
  }
}
