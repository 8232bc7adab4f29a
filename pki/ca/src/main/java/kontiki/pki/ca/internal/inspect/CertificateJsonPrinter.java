package kontiki.pki.ca.internal.inspect;

import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import kontiki.pki.ca.CertificateExpiries;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats certificates as a JSON array, with RFC 3339 times. Stateless. */
public final class CertificateJsonPrinter {
  private CertificateJsonPrinter() {}

  /**
   * Formats the local certificates, followed by the expiry times from other hosts, which have a
   * {@code machine} field.
   */
  public static String format(
      List<ListedCertificate> all, SortedMap<String, CertificateExpiries> others) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartArray();
      for (ListedCertificate one : all) {
        json.writeStartObject();
        json.writeStringProperty("set", one.set().directory());
        json.writeStringProperty("kind", one.kind().name().toLowerCase(Locale.ROOT));
        json.writeStringProperty("name", one.name());
        one.certificate()
            .ifPresent(certificate -> {
              json.writeStringProperty("subject", certificate.getSubjectX500Principal().getName());
              json.writeStringProperty("issuer", certificate.getIssuerX500Principal().getName());
              json.writeStringProperty("serial", certificate.getSerialNumber().toString(16));
              json.writeStringProperty("from", certificate.getNotBefore().toInstant().toString());
              json.writeStringProperty("until", certificate.getNotAfter().toInstant().toString());
            });
        one.revoked().ifPresent(when -> json.writeStringProperty("revoked", when.toString()));
        json.writeEndObject();
      }
      others.forEach((machine, expiries) -> {
        for (CertificateExpiries.Expiry one : expiries.all()) {
          json.writeStartObject();
          json.writeStringProperty("machine", machine);
          json.writeStringProperty("set", one.set().directory());
          json.writeStringProperty("name", one.name());
          json.writeStringProperty("until", one.notAfter().toString());
          json.writeEndObject();
        }
      });
      json.writeEndArray();
    }
    return text.toString();
  }
}
