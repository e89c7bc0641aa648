# Has every block that both programs accept, with as few attributes as possible. No node fits it.
job "everything" {
  constraint {
    attribute = "${attr.kernel.name}"
    value     = "none"
  }
  affinity {
    attribute = "${node.datacenter}"
    value     = "dc1"
  }
  spread {
    attribute = "${node.datacenter}"
    weight    = 50
    target "dc1" { percent = 50 }
  }
  update { max_parallel = 2 }
  ui {
    link {
      label = "home"
      url   = "http://localhost/"
    }
  }
  group "g" {
    consul {}
    disconnect { lost_after = "1h" }
    restart {
      attempts         = 5
      render_templates = true
    }
    scaling { max = 2 }
    network {
      mode = "bridge"
      port "dynamic" {}
      port "fixed" { static = 8080 }
      dns { servers = ["127.0.0.1"] }
      cni { args = { a = "b" } }
    }
    volume "data" {
      type   = "host"
      source = "data"
    }
    service {
      port = "dynamic"
      weights { passing = 2 }
      check_restart { limit = 3 }
      check {
        type     = "http"
        path     = "/"
        interval = "10s"
        timeout  = "1s"
        check_restart { limit = 2 }
      }
    }
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      restart { delay = "1s" }
      logs { max_files = 2 }
      artifact { source = "http://localhost/a" }
      vault {}
      identity { env = true }
      identity {
        name = "other"
        aud  = ["other"]
        ttl  = "1h"
      }
      template {
        data        = "a"
        destination = "local/a"
        change_mode = "script"
        change_script { command = "/bin/true" }
        wait { min = "1s" }
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      action "hello" { command = "/bin/true" }
      scaling "cpu" { max = 500 }
      resources {
        device "gpu" {
          constraint {
            attribute = "${device.model}"
            value     = "a"
          }
        }
      }
      service {
        name = "own"
        check {
          type     = "script"
          command  = "/bin/true"
          interval = "10s"
          timeout  = "1s"
        }
      }
    }
    task "older" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      lifecycle { hook = "prestart" }
      resources {
        network {
          port "own" {}
        }
      }
    }
  }
}
