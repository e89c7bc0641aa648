variable "version" { default = "1" }
job "web" {
  group "g" {
    update {
      canary           = 1
      health_check     = "task_states"
      min_healthy_time = "1ms"
    }
    scaling { max = 3 }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
      check {
        type     = "tcp"
        interval = "1s"
        timeout  = "1s"
      }
    }
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo ${var.version}; exec sleep 600"]
      }
      action "hello" { command = "/bin/true" }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
