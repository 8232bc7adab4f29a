package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import kontiki.orchestrator.client.DeleteOptions;

/** Shared checks for volumes that have a file for each key of a ConfigMap or Secret. */
enum KeyedVolumeFixture {
  CONFIG_MAP(ConfigMap.class, "configMap: {%1$s%2$sname: %3$s}"),
  SECRET(Secret.class, "secret: {%1$s%2$ssecretName: %3$s}"),
  PROJECTED_CONFIG_MAP(
      ConfigMap.class, "projected: {%2$ssources: [{configMap: {%1$sname: %3$s}}]}"),
  PROJECTED_SECRET(Secret.class, "projected: {%2$ssources: [{secret: {%1$sname: %3$s}}]}");

  /** The key-to-path mappings and the file mode, each as a YAML field followed by a comma. */
  record Files(String items, String mode) {}

  static final Files ALL = new Files("", "");
  static final Files MODE_0400 = new Files("", "defaultMode: 0400, ");
  static final Files MODE_0440 = new Files("", "defaultMode: 0440, ");
  static final Files MAPPED = new Files("items: [{key: data-2, path: path/to/data-2}], ", "");
  static final Files MAPPED_0400 =
      new Files("items: [{key: data-2, path: path/to/data-2, mode: 0400}], ", "");
  private static final Files OPTIONAL = new Files("optional: true, ", "");

  /** Pod security contexts. */
  static final String AS_1000 = "{runAsUser: 1000}";

  static final String AS_1000_WITH_1001 = "{runAsUser: 1000, fsGroup: 1001}";

  private final Class<? extends HasMetadata> type;
  private final String source;

  KeyedVolumeFixture(Class<? extends HasMetadata> type, String source) {
    this.type = type;
    this.source = source;
  }

  /** Creates the object with these entries. */
  void create(TestNamespace space, String object, String entries) {
    String field = type == Secret.class ? "stringData" : "data";
    space.create(type, "metadata: {name: %s}\n%s: {%s}".formatted(object, field, entries));
  }

  /** Returns the content and mode of a file, as seen by root. */
  String file(TestNamespace space, Files files, String path) {
    return file(space, files, path, "{}");
  }

  /** Returns the content and mode of a file, in a pod with this security context. */
  String file(TestNamespace space, Files files, String path, String securityContext) {
    create(space, "keys", "data-1: value-1, data-2: value-2, data-3: value-3");
    return space
        .run(
            """
            securityContext: %s
            containers:
            - name: main
              image: kontiki/kubia
              command: [sh, -c, 'cat /etc/keys/%s && stat -L -c " %%a" /etc/keys/%2$s']
              volumeMounts: [{name: keys, mountPath: /etc/keys, readOnly: true}]
            volumes: [{name: keys, %3$s}]
            """
                .formatted(securityContext, path, volume(files, "keys")))
        .strip();
  }

  void assertMountsTwice(TestNamespace space) {
    create(space, "keys", "data-1: value-1");
    assertThat(
            space.run(
                """
                containers:
                - name: main
                  image: kontiki/kubia
                  command: [cat, /etc/one/data-1, /etc/two/data-1]
                  volumeMounts: [{name: one, mountPath: /etc/one}, {name: two, mountPath: /etc/two}]
                volumes: [{name: one, %1$s}, {name: two, %1$s}]
                """
                    .formatted(volume(ALL, "keys"))))
        .isEqualTo("value-1value-1");
  }

  void assertReflectsUpdates(TestNamespace space) {
    create(space, "keys", "data-1: value-1");
    space.oneShotPod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command:
          - sh
          - -c
          - |
            cat /etc/keys/data-1; echo
            until grep -s value-2 /etc/keys/data-1; do sleep 0.5; done
          volumeMounts: [{name: keys, mountPath: /etc/keys}]
        volumes: [{name: keys, %s}]
        """
            .formatted(volume(ALL, "keys")));
    space.awaitLines("main", "value-1", 1);
    space.merge(type, "keys", "{\"data\": {\"data-1\": \"value-2\"}}");
    assertThat(space.output("main")).isEqualTo("value-1\nvalue-2\n");
  }

  void assertReflectsOptionalObjects(TestNamespace space) {
    create(space, "goes", "data-1: value-1");
    create(space, "changes", "data-1: value-1");
    space.oneShotPod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command:
          - sh
          - -c
          - |
            cat /etc/goes/data-1 /etc/changes/data-1; ls /etc/comes; echo .
            until grep -s value-3 /etc/changes/data-3; do sleep 0.5; done
            test -e /etc/changes/data-1 && exit 1
            until grep -s value-1 /etc/comes/data-1; do sleep 0.5; done
            while test -e /etc/goes/data-1; do sleep 0.5; done
          volumeMounts:
          - {name: goes, mountPath: /etc/goes}
          - {name: changes, mountPath: /etc/changes}
          - {name: comes, mountPath: /etc/comes}
        volumes: [{name: goes, %s}, {name: changes, %s}, {name: comes, %s}]
        """
            .formatted(
                volume(OPTIONAL, "goes"), volume(OPTIONAL, "changes"), volume(OPTIONAL, "comes")));
    space.awaitLines("main", ".", 1);
    space.of(type).delete("goes", DeleteOptions.DEFAULT);
    String value = type == Secret.class ? "dmFsdWUtMw==" : "value-3";
    space.merge(
        type, "changes", "{\"data\": {\"data-1\": null, \"data-3\": \"%s\"}}".formatted(value));
    create(space, "comes", "data-1: value-1");
    assertThat(space.output("main")).isEqualTo("value-1value-1.\nvalue-3\nvalue-1\n");
  }

  /** Returns the volume source as YAML. */
  String volume(Files files, String object) {
    return source.formatted(files.items, files.mode, object);
  }
}
