package io.sealift.client.follow;

import java.io.IOException;

/** A platform keeps a template because VMs need it. The message gives the reason. */
final class TemplateInUseException extends IOException {
  TemplateInUseException(String reason, IOException cause) {
    super(reason, cause);
  }
}
