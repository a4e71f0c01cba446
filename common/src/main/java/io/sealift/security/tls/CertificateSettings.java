package io.sealift.security.tls;

import io.sealift.runtime.config.ConfigCheck;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings for a certificate file and its key file. Either both must be set, or none. */
public record CertificateSettings(ConfigKey<Path> certificate, ConfigKey<Path> key)
    implements ConfigCheck {
  public Optional<CertificateFiles> read(ConfigValues values) {
    return values
        .find(certificate)
        .flatMap(file -> values.find(key).map(keyFile -> new CertificateFiles(file, keyFile)));
  }

  /**
   * Checks that the certificate and key files are both configured and match. Expiry is not checked,
   * because the clock may be wrong, and a process that exits with a configuration error is not
   * restarted.
   */
  @Override
  public List<String> problems(ConfigValues values) {
    boolean hasCertificate = values.find(certificate).isPresent();
    if (hasCertificate != values.find(key).isPresent()) {
      ConfigKey<Path> present = hasCertificate ? certificate : key;
      ConfigKey<Path> missing = hasCertificate ? key : certificate;
      return List.of("%s: is required together with %s".formatted(missing.name(), present.name()));
    }
    try {
      Optional<CertificateFiles> files = read(values);
      if (files.isPresent()) {
        var _ = files.get().load(CertificateFiles.IGNORE_EXPIRY);
      }
      return List.of();
    } catch (IOException e) {
      return List.of("%s: %s".formatted(certificate.name(), e.getMessage()));
    }
  }
}
