variable "version" { default = "1" }
variable "count" { default = 2 }
variable "simulate" { default = "" }

job "web" {
  datacenters = ["dc1"]
  meta {
    simulate = var.simulate
  }
  group "app" {
    count = var.count
    update {
      max_parallel      = 2
      min_healthy_time  = "100ms"
      progress_deadline = "0s"
      auto_revert       = true
    }
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["600"]
      }
      env {
        VERSION = var.version
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
