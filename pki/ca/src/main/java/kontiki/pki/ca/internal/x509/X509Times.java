package kontiki.pki.ca.internal.x509;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.x509.Time;

/**
 * Encodes validity times as in RFC 5280, section 4.1.2.5. Bouncy Castle's own conversion first
 * loads the list of all locales, which takes a tenth of a second.
 */
final class X509Times {
  private X509Times() {}

  /** Encodes a time up to the year 9999, without the fraction of its second. */
  static Time of(Instant time) {
    String digits = Instant.ofEpochSecond(time.getEpochSecond()).toString().replaceAll("[-T:]", "");
    int year = Integer.parseInt(digits.substring(0, 4));
    return year >= 1950 && year < 2050
        ? new Time(ASN1UTCTime.getInstance(der(BERTags.UTC_TIME, digits.substring(2))))
        : new Time(ASN1GeneralizedTime.getInstance(der(BERTags.GENERALIZED_TIME, digits)));
  }

  private static byte[] der(int tag, String text) {
    return ("" + (char) tag + (char) text.length() + text).getBytes(StandardCharsets.US_ASCII);
  }
}
