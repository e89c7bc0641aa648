node_pool "gpu" {
  time_limits {
    default = "90m"
    max     = "48h"
  }
  description = "machines with accelerators"

  meta {
    owner = "research"
  }

  scheduler_config {
    scheduler_algorithm = "spread"
  }
}
