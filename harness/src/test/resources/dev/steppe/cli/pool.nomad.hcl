node_pool "gpu" {
  description = "machines with accelerators"

  meta {
    owner = "research"
  }

  scheduler_config {
    scheduler_algorithm = "spread"
  }
}
