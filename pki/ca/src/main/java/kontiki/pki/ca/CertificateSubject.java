package kontiki.pki.ca;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import kontiki.base.Internal;
import kontiki.base.tls.Der;

/**
 * The subject of a certificate or CSR. This is the only subject parser, so that the component that
 * approves a CSR and the server that authenticates the certificate see the same user. Depends only
 * on the JDK. Immutable.
 *
 * @param commonNames in encoding order
 * @param organizations the groups, in encoding order
 * @param hasOtherAttributes whether the subject has attributes other than CN and O
 */
@Internal
public record CertificateSubject(
    List<String> commonNames, List<String> organizations, boolean hasOtherAttributes) {
  private static final ByteBuffer COMMON_NAME = ByteBuffer.wrap(new byte[] {0x55, 4, 3});
  private static final ByteBuffer ORGANIZATION = ByteBuffer.wrap(new byte[] {0x55, 4, 10});

  /** 1.3.6.1.4.1.57683.2, the attribute that Kubernetes defines for the UID of a user. */
  private static final ByteBuffer UID =
      ByteBuffer.wrap(HexFormat.of().parseHex("2b0601040183c25302"));

  private static final int UTF8_STRING = 0x0c;
  private static final int PRINTABLE_STRING = 0x13;
  private static final int T61_STRING = 0x14;
  private static final int IA5_STRING = 0x16;
  private static final int BMP_STRING = 0x1e;

  public CertificateSubject {
    commonNames = List.copyOf(commonNames);
    organizations = List.copyOf(organizations);
  }

  /** Reads the subject, or throws PkiException if a common name or organization is not text. */
  public static CertificateSubject of(X509Certificate certificate) {
    return of(certificate.getSubjectX500Principal());
  }

  public static CertificateSubject of(X500Principal subject) {
    List<String> commonNames = new ArrayList<>();
    List<String> organizations = new ArrayList<>();
    boolean others = false;
    for (ByteBuffer attribute : attributes(subject)) {
      ByteBuffer type = Der.content(attribute);
      if (type.equals(COMMON_NAME)) {
        commonNames.add(text(attribute));
      } else if (type.equals(ORGANIZATION)) {
        organizations.add(text(attribute));
      } else {
        others = true;
      }
    }
    return new CertificateSubject(commonNames, organizations, others);
  }

  /**
   * Returns the Kubernetes user UID in a subject, or an empty string if there is none.
   *
   * @throws PkiException if the subject has several UIDs, or one that is empty or not text
   */
  public static String uid(X500Principal subject) {
    List<String> uids = new ArrayList<>();
    for (ByteBuffer attribute : attributes(subject)) {
      if (Der.content(attribute).equals(UID)) {
        uids.add(text(attribute));
      }
    }
    if (uids.size() > 1 || uids.contains("")) {
      throw new PkiException(
          "the subject has several UIDs or an empty one: issue the certificate with one UID");
    }
    return uids.isEmpty() ? "" : uids.getFirst();
  }

  private static List<ByteBuffer> attributes(X500Principal subject) {
    List<ByteBuffer> all = new ArrayList<>();
    // X500Principal has checked the structure: a sequence of sets of (type, value).
    ByteBuffer parts = Der.content(ByteBuffer.wrap(subject.getEncoded()));
    while (parts.hasRemaining()) {
      ByteBuffer attributes = Der.content(parts);
      while (attributes.hasRemaining()) {
        all.add(Der.content(attributes));
      }
    }
    return all;
  }

  /**
   * Returns the user name: the single common name, or an empty string if there is none.
   *
   * @throws PkiException if different programs could read a different user or different groups
   */
  public String user() {
    if (commonNames.size() > 1) {
      throw new PkiException(
          "the subject has several common names, and programs differ in which one they use:"
              + " issue the certificate with one common name");
    }
    if (Stream.concat(commonNames.stream(), organizations.stream())
        .anyMatch(
            name -> !name.equals(name.strip()) || name.chars().anyMatch(Character::isISOControl))) {
      throw new PkiException(
          "a common name or organization of the subject has a control character, or starts or ends"
              + " with a space: issue the certificate without it");
    }
    return commonNames.isEmpty() ? "" : commonNames.getFirst();
  }

  private static String text(ByteBuffer der) {
    Charset charset =
        switch (der.get(der.position())) {
          case UTF8_STRING -> StandardCharsets.UTF_8;
          case PRINTABLE_STRING, IA5_STRING -> StandardCharsets.US_ASCII;
          case T61_STRING -> StandardCharsets.ISO_8859_1;
          case BMP_STRING -> StandardCharsets.UTF_16BE;
          default -> throw new PkiException("cannot parse the subject: a name is not a string");
        };
    try {
      return charset.newDecoder().decode(Der.content(der)).toString();
    } catch (CharacterCodingException e) {
      throw new PkiException("cannot parse the subject: a name is not valid " + charset, e);
    }
  }
}
