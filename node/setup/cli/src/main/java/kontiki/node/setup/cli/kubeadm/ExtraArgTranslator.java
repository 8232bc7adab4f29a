package kontiki.node.setup.cli.kubeadm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the extraArgs of one component in a kubeadm file. A flag that the command line would
 * not accept is refused, because it may restrict access.
 */
record ExtraArgTranslator(ConfigurableComponent component, FlagsFromKubeadmConfig translation) {
  /** An unsupported item of these lists is refused on its own, so skipping it keeps the others. */
  private static final Set<String> FEATURE_LISTS =
      Set.of(
          "admission-control",
          "enable-admission-plugins",
          "disable-admission-plugins",
          "feature-gates",
          "runtime-config",
          "cloud-provider",
          "controllers");

  /** Reserved flags with the values that Kontiki gives them, which hardening guides ask for. */
  private static final Set<String> IMPLIED =
      Set.of(
          "controllers --bind-address=127.0.0.1",
          "scheduler --bind-address=127.0.0.1",
          "etcd --client-cert-auth=true",
          "etcd --peer-client-cert-auth=true",
          "etcd --auto-tls=false",
          "etcd --peer-auto-tls=false");

  /**
   * @param field the flag's name in messages
   */
  void translate(String field, String name, String value) {
    if (IMPLIED.contains(component.commandName() + " --" + name + "=" + value)) {
      return;
    }
    if (!component.isSettable(name + "=" + value)) {
      if (!value.isEmpty()) {
        translation.refused().put(field, reservedReason(name));
      }
    } else if (FEATURE_LISTS.contains(name) && error(name, value).isPresent()) {
      translateItems(field, name, value);
    } else {
      translateFlag(field, name, value);
    }
  }

  private void translateItems(String field, String name, String list) {
    List<String> supported = new ArrayList<>();
    for (String item : list.strip().split("\\s*,\\s*", -1)) {
      error(name, item)
          .ifPresentOrElse(
              reason ->
                  translation.refused().put(field + "." + item.replaceFirst("=.*", ""), reason),
              () -> supported.add(item));
    }
    supported.removeIf(String::isEmpty);
    if (!supported.isEmpty()) {
      translateFlag(field, name, String.join(",", supported));
    }
  }

  /**
   * The command validates the flags that it is given, together and on the host that has their
   * files.
   */
  private void translateFlag(String field, String name, String value) {
    if (component.accepts(name, value)) {
      translation
          .flags()
          .add(new FlagsFromKubeadmConfig.Flag(component.flag(), name + "=" + value));
    } else {
      error(name, value)
          .ifPresentOrElse(
              reason -> translation.refused().put(field, reason),
              () -> translation.ignored().add(field));
    }
  }

  private Optional<String> error(String name, String value) {
    try {
      var _ = ComponentFlagValidator.check(component, List.of(name + "=" + value));
      return Optional.empty();
    } catch (IllegalArgumentException unsupported) {
      return Optional.of(String.valueOf(unsupported.getMessage()));
    }
  }

  private static String reservedReason(String name) {
    return name.startsWith("encryption-provider-")
        ? "Kontiki encrypts Secrets with its own key; for KMS or other resources, edit"
            + " pki/encryption.yaml in the data directory after 'init'"
        : "Kontiki sets this flag itself, and other components depend on its value";
  }
}
