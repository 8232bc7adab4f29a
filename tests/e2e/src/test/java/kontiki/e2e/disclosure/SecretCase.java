package kontiki.e2e.disclosure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static kontiki.e2e.fixture.Documents.object;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Documents;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One use of a Secret with one value. The resource disclosure/cases.yaml describes the format.
 *
 * @param use the key of the case in that file
 * @param spec its fields, with all placeholders replaced
 */
public record SecretCase(String use, String name, String marker, JsonNode spec) {
  private static final JsonNode FILE = Documents.yaml(Documents.resource("disclosure/cases.yaml"));
  private static final Pattern PAD = Pattern.compile("\\$PAD\\((\\d+)\\)");

  /** That of a bootstrap token's secret. */
  private static final int MARKER_LENGTH = 16;

  public static List<SecretCase> generate(Random random) {
    List<String> all = List.copyOf(FILE.path("values").propertyNames());
    List<SecretCase> cases = new ArrayList<>();
    FILE.path("cases")
        .forEachEntry((use, spec) ->
            (spec.has("values")
                    ? spec.path("values").valueStream().map(JsonNode::asString)
                    : Stream.of(all.get(random.nextInt(all.size()))))
                .forEach(value -> cases.add(of(use, value, (ObjectNode) spec.deepCopy(), random))));
    return cases;
  }

  private static SecretCase of(String use, String value, ObjectNode spec, Random random) {
    String name = use + "-" + value;
    var marker = new StringBuilder();
    random.ints(MARKER_LENGTH, 'a', 'z' + 1).forEach(marker::appendCodePoint);
    if (!spec.path("secret").has("data")) {
      spec.withObject("/secret/data").put("v", "$VALUE");
    }
    String quoted = FILE.path("values").path(value).toString();
    String json =
        spec.toString()
            .replace("$VALUE", quoted.substring(1, quoted.length() - 1))
            .replace("$MARKER", marker)
            .replace("$NAME", name);
    json = PAD.matcher(json).replaceAll(pad -> "x".repeat(Integer.parseInt(pad.group(1))));
    return new SecretCase(use, name, marker.toString(), Documents.json(json));
  }

  /** Returns the CRDs of the Gateway API. */
  public static Stream<JsonNode> crds() {
    String crd =
        """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: %2$s.gateway.networking.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}}
        spec:
          group: gateway.networking.k8s.io
          names: {kind: %1$s, plural: %2$s}
          scope: %3$s
          versions:
          - {name: v1, served: true, storage: true, subresources: {status: {}},
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        """;
    return FILE.path("gatewayKinds")
        .propertyStream()
        .map(kind ->
            object(
                crd.formatted(
                    kind.getKey(),
                    kind.getValue().asString(),
                    kind.getKey().equals("GatewayClass") ? "Cluster" : "Namespaced")));
  }

  public static Stream<JsonNode> sharedObjects() {
    return FILE.path("shared").valueStream();
  }

  /** Returns the manifests, starting with the Secret. */
  public Stream<JsonNode> objects() {
    ObjectNode secret = object("{apiVersion: v1, kind: Secret}").setAll(fields("secret"));
    ObjectNode data = secret.putObject("data");
    spec.at("/secret/data")
        .forEachEntry((key, text) ->
            data.put(
                key, Base64.getEncoder().encodeToString(text.asString().getBytes(ISO_8859_1))));
    List<ObjectNode> objects = new ArrayList<>(List.of(secret));
    spec.path("objects").forEach(one -> objects.add((ObjectNode) one.deepCopy()));
    if (spec.has("persistentVolume")) {
      String common = "accessModes: [ReadWriteOnce], storageClassName: ''";
      ObjectNode volume =
          object(
              "{apiVersion: v1, kind: PersistentVolume, spec: {%s, capacity: {storage: 1Gi}}}"
                  .formatted(common));
      volume.withObjectProperty("spec").setAll(fields("persistentVolume"));
      objects.add(volume);
      objects.add(
          object(
              """
              {apiVersion: v1, kind: PersistentVolumeClaim,
                spec: {%s, volumeName: %s, resources: {requests: {storage: 1Gi}}}}
              """
                  .formatted(common, name)));
    }
    if (hasPod()) {
      objects.add(pod());
    }
    objects.forEach(
        one -> one.withObjectProperty("metadata").putIfAbsent("name", one.stringNode(name)));
    return objects.stream().map(JsonNode.class::cast);
  }

  public boolean hasPod() {
    return Stream.of("container", "volume", "persistentVolume").anyMatch(spec::has);
  }

  private ObjectNode pod() {
    ObjectNode pod =
        object(
            """
            apiVersion: v1
            kind: Pod
            spec:
              restartPolicy: Never
              terminationGracePeriodSeconds: 20
              containers:
              - name: app
                image: kontiki/kubia
                imagePullPolicy: IfNotPresent
                command: [sh, -c, 'trap exit TERM; sleep 3600 & wait']
                env: [{name: V, valueFrom: {secretKeyRef: {name: %s, key: v}}}]
            """
                .formatted(name));
    ObjectNode container = pod.withObject("/spec/containers/0");
    if (spec.has("volume") || spec.has("persistentVolume")) {
      pod.withArray("/spec/volumes")
          .addObject()
          .put("name", "data")
          .setAll(
              spec.has("volume")
                  ? fields("volume")
                  : object("persistentVolumeClaim: {claimName: " + name + "}"));
      container.setAll(object("volumeMounts: [{name: data, mountPath: /data}]"));
    }
    container.setAll(fields("container"));
    pod.withObjectProperty("spec").setAll(fields("pod"));
    return pod;
  }

  private ObjectNode fields(String key) {
    return spec.has(key) ? (ObjectNode) spec.get(key).deepCopy() : object("{}");
  }

  /** Returns whether the output is documented to have this case's value. */
  public boolean isShownIn(String output) {
    return spec.has("shownIn")
        && Pattern.compile(spec.path("shownIn").asString()).matcher(output).lookingAt();
  }
}
