package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates a projected volume and its sources. Has no side effects. */
final class ProjectionValidation {
  private static final long TOKEN_MIN = 600;
  private static final long TOKEN_MAX = 1L << 32;
  private static final List<String> KEY_TYPES =
      List.of("RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519");

  private final Part volume;
  private final Set<String> paths = new HashSet<>();

  private ProjectionValidation(Part volume) {
    this.volume = volume;
  }

  static void check(Part volume) {
    VolumeValidation.mode(volume, "defaultMode");
    ProjectionValidation validation = new ProjectionValidation(volume);
    volume.parts("sources").forEach(validation::source);
  }

  private void source(Part source) {
    for (String kind : List.of("secret", "configMap")) {
      Part keys = source.part(kind);
      if (source.has(kind)) {
        keys.present("name");
      }
      for (Part item : keys.parts("items")) {
        VolumeValidation.item(item);
        path(item.text("path"), keys.text("name"));
      }
    }
    Part fields = source.part("downwardAPI");
    for (Part item : fields.parts("items")) {
      VolumeValidation.fieldFile(fields, item);
      path(item.text("path"), item.text("path"));
    }
    if (source.has("serviceAccountToken")) {
      token(source.part("serviceAccountToken"));
    }
    if (source.has("clusterTrustBundle")) {
      bundle(source.part("clusterTrustBundle"));
    }
    if (source.has("podCertificate")) {
      certificate(source.part("podCertificate"));
    }
    if (source.fields().size() > 1) {
      source.forbidden("", "may not specify more than 1 volume type per source");
    }
  }

  private void path(String path, String shown) {
    if (!path.isEmpty() && !paths.add(path)) {
      volume.invalid("", shown, "conflicting duplicate paths");
    }
  }

  private void token(Part token) {
    long seconds = token.number("expirationSeconds", TOKEN_MIN);
    if (seconds < TOKEN_MIN) {
      token.invalid(
          "expirationSeconds", seconds, "may not specify a duration less than 10 minutes");
    } else if (seconds > TOKEN_MAX) {
      token.invalid(
          "expirationSeconds", seconds, "may not specify a duration larger than 2^32 seconds");
    }
    if (token.text("path").isEmpty()) {
      volume.required("path", "");
    } else {
      VolumeValidation.ownPath(volume, "path", token.text("path"));
    }
  }

  private void bundle(Part bundle) {
    boolean named = bundle.has("name");
    boolean signed = bundle.has("signerName");
    if (named && signed) {
      bundle.invalid("", bundle.fields(), "only one of name and signerName may be used");
    } else if (named) {
      if (bundle.text("name").isEmpty()) {
        bundle.required("name", "must be a valid object name");
      }
      if (bundle.has("labelSelector")) {
        bundle.invalid(
            "labelSelector",
            bundle.value("labelSelector"),
            "labelSelector must be unset if name is specified");
      }
    } else if (signed) {
      SignerNames.check(bundle, "signerName");
      LabelRules.selector(bundle, "labelSelector");
    } else {
      bundle.required("", "either name or signerName must be specified");
    }
    bundle.present("path");
    VolumeValidation.ownPath(bundle, "path", bundle.text("path"));
    path(bundle.text("path"), bundle.text("path"));
  }

  private void certificate(Part certificate) {
    SignerNames.check(certificate, "signerName");
    if (!KEY_TYPES.contains(certificate.text("keyType"))) {
      certificate.unsupported("keyType", certificate.text("keyType"), KEY_TYPES);
    }
    Long seconds = certificate.number("maxExpirationSeconds");
    if (seconds != null && seconds < 3_600) {
      certificate.invalid(
          "maxExpirationSeconds", seconds, "if provided, maxExpirationSeconds must be >= 3600");
    }
    int given = 0;
    for (String name : List.of("credentialBundlePath", "keyPath", "certificateChainPath")) {
      String path = certificate.text(name);
      if (!path.isEmpty()) {
        given++;
        VolumeValidation.ownPath(certificate, name, path);
        path(path, path);
      }
    }
    if (given == 0) {
      certificate.required(
          "", "specify at least one of credentialBundlePath, keyPath, and certificateChainPath");
    }
  }
}
