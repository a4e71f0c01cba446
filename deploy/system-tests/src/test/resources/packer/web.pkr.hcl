variable "source_image" {
  type = string
}

variable "shared" {
  type = bool
}

source "alicloud-ecs" "web" {
  region                 = "north"
  skip_region_validation = true

  source_image            = var.source_image
  instance_type           = "ecs.t1.small"
  internet_charge_type    = "PayByTraffic"
  communicator            = "none"
  ssh_password            = "Unused-1"
  image_ignore_data_disks = true

  image_name         = "web"
  image_copy_regions = ["south", "west"]
  image_copy_names   = ["web_south", "web_west"]

  # ECS cannot share an image with the service key.
  image_encrypted     = var.shared ? null : true
  image_share_account = var.shared ? ["partner"] : []

  tags = {
    team = "web"
  }
}

build {
  sources = ["source.alicloud-ecs.web"]
}
