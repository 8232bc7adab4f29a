package kontiki.node.gateway.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClassParametersReference;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The restrictions that all Ingresses of a class have. */
class IngressClassRestrictionsTest {
  private static final String IGNORE = "kontiki.io/ignore-restrictions";
  private static final String INSTANCE = "app.kubernetes.io/instance";
  private static final String NGINX = NginxAnnotationReader.PREFIX;
  private static final String OF_CLASS = "kubernetes.io/ingress.class=old";

  private final IngressFixture cluster = new IngressFixture();
  private final IngressClass old =
      cluster.add(
          IngressClass.class,
          "/old",
          "'spec': {'controller': 'k8s.io/ingress-nginx'}",
          "kontiki.io/serve=true",
          IGNORE + "=separate-address");
  private final Map<String, String> ofClass = old.getMetadata().getAnnotations();

  private void configMap(String namespace, String instance, String key, String value) {
    cluster
        .add(ConfigMap.class, namespace + "/settings", "'data': {'%s': '%s'}".formatted(key, value))
        .getMetadata()
        .setLabels(Map.of("app.kubernetes.io/name", "ingress-nginx", INSTANCE, instance));
  }

  @Test
  void secondClassIsBlockedUntilItsOwnAnnotationAcceptsTheSharedAddress() {
    ofClass.remove(IGNORE);
    old.getMetadata().setCreationTimestamp("");
    cluster.ingress("a/public", "public/*");
    cluster.ingress("a/web", "h/*", OF_CLASS, IGNORE + "=separate-address");
    cluster.ingress("a/canary", "public/*", OF_CLASS, "canary=true", "canary-weight=100");
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.get("http://public/")).isEqualTo("a/public /");
    assertThat(cluster.events("a/web")).contains("class kontiki", "separate-address");
    assertThat(cluster.plan().related()).map(ObjectProblem::object).containsExactly(old);
    ofClass.put(IGNORE, "separate-address");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    assertThat(cluster.get("http://public/")).isEqualTo("a/canary /");
  }

  @ParameterizedTest
  @CsvSource({
    "whitelist-source-range, 10.0.0.0/8",
    "denylist-source-range, 10.0.0.0/8",
    "block-cidrs, 10.0.0.0/8",
    "block-user-agents, curl",
    "global-auth-url, https://ann:secret@login.example",
    "enable-modsecurity, true",
    "server-snippet, deny all;",
    "force-ssl-redirect, true",
    "use-proxy-protocol, true",
    "bind-address, 10.0.0.1",
    "no-auth-locations, ''"
  })
  void globalRestrictionBlocksTheClassUntilItIsNamed(String key, String value) {
    configMap("ingress-nginx", "x", key, value);
    cluster.ingress("a/public", "public/*");
    cluster.ingress("a/web", "h/*", OF_CLASS);
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.get("http://public/")).isEqualTo("a/public /");
    assertThat(cluster.events("a/web"))
        .contains("ingress-nginx/settings", key)
        .doesNotContain("secret");
    ofClass.put(IGNORE, "separate-address," + key);
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
  }

  @ParameterizedTest
  @CsvSource({"hsts, true", "enable-modsecurity, false", "whitelist-source-range, ''"})
  void otherGlobalSettingsDoNotBlock(String key, String value) {
    configMap("kube-system", "x", key, value);
    cluster.ingress("a/web", "h/*", OF_CLASS);
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
  }

  @Test
  void annotationOfTheClassReplacesTheGlobalRestriction() {
    configMap("ingress-nginx", "x", "whitelist-source-range", "10.0.0.0/8");
    ofClass.put(NGINX + "allowlist-source-range", "10.0.0.0/8");
    cluster.ingress("a/web", "h/*", OF_CLASS, IGNORE + "=" + NGINX + "allowlist-source-range");
    assertThat(cluster.get("http://h/")).isEqualTo("403");
    assertThat(cluster.get("http://h/", "10.0.0.1")).isEqualTo("a/web /");
  }

  @Test
  void onlyTheConfigMapOfTheClassIsRead() {
    old.getMetadata().setLabels(Map.of(INSTANCE, "mine"));
    configMap("tenant", "mine", "block-cidrs", "10.0.0.0/8");
    configMap("ingress-nginx", "another", "block-cidrs", "10.0.0.0/8");
    cluster.ingress("a/web", "h/*", OF_CLASS);
    assertThat(cluster.get("http://h/")).isEqualTo("503");
    assertThat(cluster.events("a/web")).contains("missing-configmap");
    ofClass.put(IGNORE, "separate-address,missing-configmap");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
    ofClass.put("meta.helm.sh/release-namespace", "tenant");
    assertThat(cluster.events("a/web")).contains("tenant/settings", "block-cidrs");
  }

  @Test
  void parametersAndOtherControllersAnnotationsBlockTheClass() {
    old.getSpec().setParameters(new IngressClassParametersReference());
    ofClass.put("konghq.com/plugins", "login");
    cluster.ingress("a/web", "h/*", OF_CLASS);
    assertThat(cluster.events("a/web")).contains("spec.parameters", "konghq.com/plugins");
    ofClass.put(IGNORE, "separate-address, parameters, konghq.com/plugins");
    assertThat(cluster.get("http://h/")).isEqualTo("a/web /");
  }

  @Test
  void ingressCanOptOutOfTheExternalAuthenticationOfItsClass() {
    ofClass.put(NGINX + "auth-url", "https://login.example/");
    ofClass.put(NGINX + "auth-signin", "https://login.example/start");
    ofClass.put(NGINX + "denylist-source-range", "10.0.0.0/8");
    cluster.ingress("a/off", "off/*", OF_CLASS, "enable-global-auth=false");
    cluster.ingress("a/on", "on/*", OF_CLASS, "enable-global-auth=true");
    cluster.ingress(
        "a/own", "own/*", OF_CLASS, "enable-global-auth=false", "auth-url=https://own.example/");
    assertThat(cluster.get("http://off/")).isEqualTo("a/off /");
    assertThat(cluster.get("http://off/", "10.0.0.1")).isEqualTo("403");
    assertThat(cluster.get("http://on/")).isEqualTo("authenticate");
    assertThat(cluster.get("http://own/")).isEqualTo("authenticate");
    assertThat(cluster.plan().problems()).isEmpty();
  }
}
