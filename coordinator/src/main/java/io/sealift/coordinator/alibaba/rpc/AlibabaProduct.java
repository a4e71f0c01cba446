package io.sealift.coordinator.alibaba.rpc;

import java.util.Arrays;
import java.util.Optional;

/** The supported Alibaba Cloud APIs. A request selects one by its API version. */
public enum AlibabaProduct {
  ECS("Ecs", "2014-05-26"),
  KMS("Kms", "2016-01-20"),
  ROS("ROS", "2019-09-10");

  private final String title;
  private final String version;

  AlibabaProduct(String title, String version) {
    this.title = title;
    this.version = version;
  }

  public String title() {
    return title;
  }

  public String version() {
    return version;
  }

  public static Optional<AlibabaProduct> ofVersion(String version) {
    return Arrays.stream(values()).filter(product -> product.version.equals(version)).findFirst();
  }
}
